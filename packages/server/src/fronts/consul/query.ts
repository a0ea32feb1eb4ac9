/**
 * Parses the query string of a request. Like Consul, it uses the first value of a repeated
 * parameter and ignores unknown parameters.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import { isDefaultDatacenter } from '../shared/servers.ts'
import { unsupported } from './answers.ts'
import { durationMsOf } from './durations.ts'
import { sentIndexIn, type SentIndex } from './sent-index.ts'

const WAIT_DEFAULT_MS = 300_000
const WAIT_MAX_MS = 600_000
const TRUE = /^(?:|1|t|T|true|True|TRUE)$/
const FALSE = /^(?:0|f|F|false|False|FALSE)$/

type Asking = Pick<PlainRequest, 'url' | 'operations'>
/**
 * Which sites `dc` may name. Only instances are copied between sites, so only lists of instances
 * accept the name of a linked site.
 */
type Sites = 'own' | 'linked'

export class Query implements SentIndex {
  readonly index: number
  readonly tolerance: number
  readonly waitMs: number
  /** The site that `dc` names: a linked site or this node's own site. */
  readonly site: string | undefined
  readonly #values: URLSearchParams | undefined

  /**
   * Throws `invalid_argument` for an invalid query. That includes another namespace, partition or
   * peer, and a site that `sites` does not allow.
   */
  constructor({ url, operations }: Asking, sites: Sites = 'own') {
    const at = url.indexOf('?')
    this.#values = at === -1 ? undefined : new URLSearchParams(url.slice(at + 1))
    const { index, tolerance } = sentIndexIn(this.text('index'))
    this.index = index
    this.tolerance = tolerance
    const wait = this.text('wait')
    const waitMs = wait === '' ? 0 : durationMsOf('wait', wait)
    this.waitMs = waitMs === 0 ? WAIT_DEFAULT_MS : Math.min(waitMs, WAIT_MAX_MS)
    this.site = checkDatacenter(this.text('dc'), operations, sites)
    if (this.#values) this.#check()
  }

  /**
   * Whether the parameter is present, with any value. This is how Consul reads `recurse`, `keys`
   * and `raw`.
   */
  has(name: string): boolean {
    return this.#values?.has(name) === true
  }

  /** Returns the parameter's value, or an empty string if it is missing. */
  text(name: string): string {
    return this.#values?.get(name) ?? ''
  }

  all(name: string): string[] {
    return this.#values?.getAll(name) ?? []
  }

  /** Reads a boolean parameter. A parameter without a value is true. Throws `invalid_argument`. */
  flag(name: string): boolean {
    if (!this.has(name) || FALSE.test(this.text(name))) return false
    if (TRUE.test(this.text(name))) return true
    throw invalidArgument(`Invalid value for ?${name}; use true or false.`, { field: name })
  }

  #check(): void {
    for (const name of ['ns', 'partition']) {
      if (['', 'default'].includes(this.text(name))) continue
      throw unsupported("Consul's namespaces and partitions", `omit ?${name}`)
    }
    for (const name of ['peer', 'sameness-group']) {
      if (this.text(name) !== '') throw unsupported("Consul's peers", `omit ?${name}`)
    }
    if (this.has('consistent') && (this.has('stale') || this.has('cached'))) {
      throw invalidArgument('?consistent conflicts with ?stale and ?cached; send only one.')
    }
  }
}

/**
 * Returns the site that a data centre stands for; undefined if the name is equivalent to naming no
 * data centre. Throws `invalid_argument`.
 */
export function checkDatacenter(
  name: string,
  operations: Asking['operations'],
  sites: Sites,
): string | undefined {
  if (name === '' || isDefaultDatacenter(name, operations)) return undefined
  const { instances } = operations
  const names = instances.siteNames()
  if (name === instances.place.zone) return names.length > 1 ? name : undefined
  if (!names.includes(name)) {
    const wayOut = 'omit the data centre, or use one of /v1/catalog/datacenters'
    throw unsupported('other data centres than its linked sites', wayOut)
  }
  if (sites === 'linked') return name
  throw invalidArgument(
    `Only lists of instances cross data centres. "${name}" has its own keys, sessions and registrations; send this request to one of its nodes.`,
  )
}
