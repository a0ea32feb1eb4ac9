/**
 * Defines what each list of Consul's catalog and health APIs contains. The module does no I/O.
 *
 * @module
 */

import { CHECK_STATUSES, invalidArgument } from '@rollcall/protocol'
import type { NodeFields } from '../../../consul/index.ts'
import type { SiteScope } from '../../../operations/index.ts'
import { DATACENTER } from '../../shared/servers.ts'
import type { ConsulCheck } from '../entry.ts'
import { compileFilter, type Filter, type Shape } from '../filter.ts'
import { InstanceRows, type AddedWeights, type ListRow } from './instance-rows.ts'
import type { KeptRow } from './row-parts.ts'
import {
  CATALOG_SHAPE,
  CHECK_SHAPE,
  HEALTH_SHAPE,
  NODE_SHAPE,
  SERVICE_SHAPE,
} from '../filter-shapes.ts'

/** All that a list depends on, except the instances and the caller. */
export interface Selection {
  readonly path: ListPath
  /** The rest of the path: a service, a node or a state. */
  readonly name: string
  readonly tags: readonly string[]
  readonly isPassing: boolean
  /** The required node metadata, as `key:value` pairs. */
  readonly nodeMeta: readonly string[]
  readonly filter: string
  readonly near: string
  readonly scope: SiteScope
  readonly isForMirror?: true | undefined
  /** Whether an instance's data centre is named after its site. */
  readonly hasSiteNames: boolean
  /**
   * For a list about one Consul node: that node, if it exists even without a registration because
   * it is a server or the caller's own node.
   */
  readonly agent?: NodeFields | undefined
}

interface RowContext extends Pick<Selection, 'name'> {
  readonly weights: AddedWeights
}

interface Kind {
  /** What the rest of the path names. */
  readonly names?: 'service' | 'node' | 'state'
  readonly shape: Shape
  /** Whether the list also includes Consul nodes without a service. */
  readonly hasNodes?: true
  rowsOf(one: InstanceRows, filter: Filter, context: RowContext): ListRow[]
  /** Returns the text before and after the items. Default: an array. */
  frame?(heads: readonly string[]): Frame
}

type Frame = readonly [start: string, end: string]

/** The JSON of rows, in the order of an answer. */
export interface ArrangedRows {
  /** The rows that go into the frame around the items. */
  readonly heads: string[]
  /** The other rows. With `near`, there is one group for each distance. */
  readonly groups: string[][]
}

/**
 * The prefix of each service's key in the catalog of one Consul node. Rows with lower keys go into
 * the frame.
 */
const ITEM = ' '

export type ListPath = keyof typeof KINDS

const KINDS = {
  '/health/service': {
    names: 'service',
    shape: HEALTH_SHAPE,
    rowsOf: (one, filter, { weights }) =>
      filter.matches(one.entry) ? [one.healthRow(weights)] : [],
  },
  '/health/checks': {
    names: 'service',
    shape: CHECK_SHAPE,
    rowsOf: (one, filter) =>
      checksOf(one, (check) => check.ServiceID !== '' && filter.matches(check)),
  },
  '/health/node': {
    names: 'node',
    hasNodes: true,
    shape: CHECK_SHAPE,
    rowsOf: (one, filter) => checksOf(one, (check) => filter.matches(check)),
  },
  '/health/state': {
    names: 'state',
    hasNodes: true,
    shape: CHECK_SHAPE,
    rowsOf: (one, filter, { name: state }) =>
      checksOf(
        one,
        (check) => (state === 'any' || check.Status === state) && filter.matches(check),
      ),
  },
  '/catalog/service': {
    names: 'service',
    shape: CATALOG_SHAPE,
    rowsOf: (one, filter) => (isInCatalog(one, filter) ? [one.catalog] : []),
  },
  '/catalog/services': {
    shape: CATALOG_SHAPE,
    // `Summaries` merges the rows of a service into one.
    rowsOf: (of, filter) => (isInCatalog(of, filter) ? [{ key: '', json: '', of }] : []),
    frame: () => ['{', '}'],
  },
  '/catalog/nodes': {
    hasNodes: true,
    shape: NODE_SHAPE,
    rowsOf: (one, filter) => (filter.matches(one.entry.Node) ? [one.node] : []),
  },
  '/catalog/node': {
    names: 'node',
    hasNodes: true,
    shape: SERVICE_SHAPE,
    rowsOf: (one, filter) => ofNode(one, filter, (id) => `${JSON.stringify(id)}:`),
    frame: ([node]) => (node ? [`{"Node":${node},"Services":{`, '}}'] : ['null', '']),
  },
  '/catalog/node-services': {
    names: 'node',
    hasNodes: true,
    shape: SERVICE_SHAPE,
    // A node without services has `"Services":null`, unless there is a filter. Otherwise an extra
    // row opens the array.
    rowsOf: (one, filter) => [
      ...ofNode(one, filter, () => ''),
      ...(!one.isNode || !filter.isEmpty ? [{ key: '\0', json: '[' }] : []),
    ],
    frame: ([node = 'null', start]) => [
      `{"Node":${node},"Services":${start ?? 'null'}`,
      start ? ']}' : '}',
    ],
  },
} as const satisfies Record<string, Kind>

export const LIST_KINDS: Readonly<Record<ListPath, Kind>> = KINDS

export class ListForm {
  readonly #selection: Selection
  readonly #kind: Kind
  readonly #filter: Filter
  readonly #zone: string
  /** The lowercase `near` parameter. Empty if the order does not depend on it. */
  readonly #near: string

  /** `zone` is this node's zone. Throws `invalid_argument` and `limit_exceeded`. */
  constructor(selection: Selection, zone: string) {
    const { path, name, filter } = selection
    this.#selection = selection
    this.#kind = KINDS[path]
    this.#filter = compileFilter(filter, this.#kind.shape)
    this.#zone = zone
    this.#near = this.#kind.frame ? '' : selection.near.toLowerCase()
    if (this.#kind.names === 'state' && !['any', ...CHECK_STATUSES].includes(name)) {
      throw invalidArgument(`The state must be any, ${CHECK_STATUSES.join(', ')}.`)
    }
  }

  get isSummary(): boolean {
    return this.#selection.path === '/catalog/services'
  }

  /** Whether a mirror may get other sites or weights than other callers. */
  get differsForMirror(): boolean {
    return this.#kind.names === 'service'
  }

  /** Whether the list may omit most of the instances that it is made from. */
  get isSelective(): boolean {
    const { name, tags, isPassing, nodeMeta, filter } = this.#selection
    const isOfState = this.#kind.names === 'state' && name !== 'any'
    return isOfState || isPassing || tags.length + nodeMeta.length + filter.length > 0
  }

  /**
   * Whether the index is a hash of the text as it is sent. It is not with `near`, where the order
   * depends on this node's zone, nor in the list of services, whose rows also have unsent text.
   */
  get isHashedAsSent(): boolean {
    return this.#selection.near === '' && !this.isSummary
  }

  /** Resets the filter's work limit, which the following calls of `rowsOf` share. */
  begin(): void {
    this.#filter.reset()
  }

  rowsOf(one: InstanceRows, weights: AddedWeights = 'none'): ListRow[] {
    const { name, tags, isPassing, nodeMeta } = this.#selection
    const { Node, Service, Checks } = one.entry
    const isSelected =
      (!one.isNode || this.#kind.hasNodes === true) &&
      (this.#kind.names !== 'node' || Node.Node.toLowerCase() === name.toLowerCase()) &&
      (!isPassing || Checks.every(({ Status }) => Status === 'passing')) &&
      tags.every((tag) => Service.Tags.some((own) => own.toLowerCase() === tag.toLowerCase())) &&
      nodeMeta.every((pair) => hasPair(Node.Meta ?? {}, pair))
    return isSelected ? this.#kind.rowsOf(one, this.#filter, { name, weights }) : []
  }

  rowsOfAgent(): ListRow[] {
    const { agent } = this.#selection
    return agent ? this.rowsOf(InstanceRows.ofAgent(agent, this.#zone, this.datacenterOf())) : []
  }

  datacenterOf(site: string = this.#zone): string {
    return this.#selection.hasSiteNames ? site : DATACENTER
  }

  /** Returns what a list must keep of a row. */
  kept({ key, json, unsent = '', of }: ListRow, count: number): KeptRow {
    const placed = this.#near === '' ? undefined : of
    const isNear = placed?.entry.Node.Node.toLowerCase() === this.#near
    const zone = placed?.placement.zone ?? ''
    return { key, rank: of?.placement.rank ?? 0, json, unsent, zone, isNear, count, hash: 0 }
  }

  /**
   * Groups sorted rows for the answer. `zone` is the zone of the node that `near` names, if the
   * list contains that node.
   */
  arranged(rows: readonly KeptRow[], zone: string = this.#zone): ArrangedRows {
    const hasHeads = this.#kind.names === 'node' && this.#kind.frame !== undefined
    const arranged: ArrangedRows = { heads: [], groups: [[], [], []] }
    for (const row of rows) {
      const distance = this.#near === '' || row.isNear ? 0 : 1 + Number(row.zone !== zone)
      if (hasHeads && row.key < ITEM) arranged.heads.push(row.json)
      else arranged.groups[distance]?.push(row.json)
    }
    return arranged
  }

  frame(heads: readonly string[]): Frame {
    return this.#kind.frame?.(heads) ?? ['[', ']']
  }
}

/**
 * Whether a list adds weights to `Meta`. A mirror must not copy them to a registry whose own
 * instances lack them.
 */
export function addsWeights({ path, isForMirror }: Selection): boolean {
  return path === '/health/service' && !isForMirror
}

function hasPair(meta: Readonly<Record<string, string>>, pair: string): boolean {
  const [key = '', ...value] = pair.split(':')
  return meta[key] === value.join(':')
}

function checksOf(one: InstanceRows, fits: (check: ConsulCheck) => boolean): ListRow[] {
  return one.entry.Checks.filter(fits).map((check) => one.checkRow(check))
}

function isInCatalog(one: InstanceRows, filter: Filter): boolean {
  return filter.isEmpty || filter.matches(one.flat)
}

/**
 * Returns an instance's rows in the catalog of one Consul node. The node's row comes first, even if
 * the filter excludes all its services.
 */
function ofNode(of: InstanceRows, filter: Filter, before: (id: string) => string): ListRow[] {
  const { Service } = of.entry
  const node = { key: '', json: of.node.json, of }
  if (of.isNode || !filter.matches(Service)) return [node]
  const json = before(Service.ID) + JSON.stringify(of.service)
  return [node, { key: ITEM + Service.ID, json, of }]
}
