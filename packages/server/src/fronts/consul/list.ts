/**
 * One list, for all callers with the same rights. It keeps the rows of each service, so a change
 * costs only the instances of that service, unless it changes the list.
 *
 * @module
 */

import type { PlainAnswer } from '../../http/frequent-calls.ts'
import type { ShownInstance } from '../../operations/index.ts'
import { gzipNow, VARY } from '../shared/gzip.ts'
import { indexedAnswer } from './answers.ts'
import { stateOf, type ListState } from './content-index.ts'
import type { ListForm } from './list-forms.ts'
import type { Listed, Row } from './listed.ts'

/** The instances of a service. */
export interface Source {
  readonly listed: readonly Listed[]
  /** Those whose address depends on the caller. */
  readonly local: readonly ShownInstance[]
}

export interface Sources {
  /** Undefined for a service that the list does not show. */
  revisionOf(service: string): number | undefined
  read(service: string): Source
}

interface Part extends Pick<Source, 'local'> {
  readonly revision: number
  readonly rows: readonly Row[]
}

/** Measured with empty lists, and with services that have no row. */
const LIST_BYTES = 2_048
const PART_BYTES = 200

export class List {
  /** The revision of the plane that it reflects. */
  revision: number | undefined
  state: ListState = { digest: '', index: 0 }
  isEmpty = true
  /** Blocking queries do not update it before this monotonic time. */
  restsUntilMs = 0
  local: readonly ShownInstance[] = []
  readonly #form: ListForm
  readonly #parts = new Map<string, Part>()
  #isOutdated = true
  #body = Buffer.alloc(0)
  #plain: PlainAnswer | undefined
  #gzipped: PlainAnswer | undefined

  constructor(form: ListForm) {
    this.#form = form
  }

  /** The body also exists compressed, and with its head. */
  get bytes(): number {
    return LIST_BYTES + PART_BYTES * this.#parts.size + 3 * this.#body.length
  }

  get services(): Iterable<string> {
    return this.#parts.keys()
  }

  /** Reads these services again. Throws `limit_exceeded`, and can then be repeated. */
  update(services: Iterable<string>, sources: Sources, wallMs: number): void {
    this.#form.begin()
    for (const service of services) {
      const revision = sources.revisionOf(service)
      const before = this.#parts.get(service)
      if (revision === before?.revision) continue
      const { listed = [], local = [] } = revision === undefined ? {} : sources.read(service)
      const rows = this.#form.rowsOf(listed).sort(byKey)
      if (revision === undefined || listed.length + local.length === 0) this.#parts.delete(service)
      else this.#parts.set(service, { revision, rows, local })
      this.#isOutdated ||=
        !areSame(rows, before?.rows ?? []) || local.length + (before?.local.length ?? 0) > 0
    }
    if (this.#isOutdated) this.#encode(wallMs)
  }

  answer(index: number, takesGzip: boolean): PlainAnswer {
    const plain = (this.#plain ??= {
      ...indexedAnswer(this.state.index, this.#body),
      isShared: true,
    })
    const shared = takesGzip ? (this.#gzipped ??= compressed(plain, this.#body)) : plain
    if (index === this.state.index) return shared
    return { ...shared, headers: { ...shared.headers, 'x-consul-index': index }, isShared: false }
  }

  #encode(wallMs: number): void {
    const parts = [...this.#parts.values()]
    const found = parts.flatMap(({ rows }) => rows)
    const all = [...found, ...this.#form.rowsOfAgent()].sort(byKey)
    const rows = all.filter(({ key }, at) => key !== all[at - 1]?.key)
    const body = Buffer.from(this.#form.encode(rows))
    const content = this.#form.isHashedAsSent
      ? body
      : rows.map(({ json, unsent = '' }) => json + unsent).join('\n')
    const state = stateOf(content, wallMs, this.state)
    this.local = parts.flatMap(({ local }) => local)
    this.#isOutdated = false
    if (state === this.state) return
    this.state = state
    this.isEmpty = rows.length === 0
    this.#body = body
    this.#plain = undefined
    this.#gzipped = undefined
  }
}

/** Among rows with one key, all nodes choose the same. */
function byKey(a: Row, b: Row): number {
  if (a.key !== b.key) return a.key < b.key ? -1 : 1
  const age = (a.of?.rank ?? 0) - (b.of?.rank ?? 0)
  if (age !== 0) return age
  return a.json === b.json ? 0 : Number(a.json > b.json) * 2 - 1
}

function areSame(rows: readonly Row[], others: readonly Row[]): boolean {
  const isSame = ({ json, unsent }: Row, at: number): boolean =>
    json === others[at]?.json && unsent === others[at].unsent
  return rows.length === others.length && rows.every(isSame)
}

function compressed(plain: PlainAnswer, json: Buffer): PlainAnswer {
  const body = gzipNow(json)
  if (!body) return plain
  return { ...plain, headers: { ...plain.headers, 'content-encoding': 'gzip', vary: VARY }, body }
}
