/**
 * Answers "what has changed?" from the journal, the history of resources and the audit log.
 *
 * @module
 */

import {
  CHANGE_KINDS,
  invalidArgument,
  type ChangeFilter,
  type ChangeKind,
  type ChangeList,
  type ChangeRow,
  type ChangeSource,
} from '@rollcall/protocol'
import { stepwise, tryJson, type Steps } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'
import { Check } from 'typebox/value'
import { hostKey } from '../../instances/index.ts'
import type { Audit } from '../../security/index.ts'
import type { ClusterAudit } from '../cluster-audit.ts'
import { MachineDirectory } from '../machines/identity/machine-directory.ts'
import { withBursts, withEffects, type Row } from './combine.ts'
import { gapsOf } from './gaps.ts'
import { KeyAuthors, type Author } from './key-authors.ts'
import { newestFirst, sourceOf, type ChangeRecord } from './record.ts'
import type { ChangeRecorder } from './recorder.ts'
import { NO_RESOURCES, readResources, type ResourceRows } from './resource-rows.ts'
import {
  selectionOf,
  type ChangeViewer,
  type Selection,
  type SelectionSources,
} from './selection.ts'

export interface ChangesOptions extends SelectionSources {
  readonly recorder: ChangeRecorder
  readonly audit: Pick<Audit, 'hasLog'>
  readonly clusterAudit: Pick<ClusterAudit, 'read'>
}

export interface ChangesRequest extends ChangeFilter {
  readonly limit: number
  /** The `next` of the previous page. */
  readonly after?: string | undefined
  /** Present if the caller's rights are limited. */
  readonly viewer?: ChangeViewer | undefined
}

export type ChangesPage = Omit<ChangeList, 'next'> & { readonly next: string | undefined }

/** The start of the period, and the last row of a page. */
const Position = Type.Object({
  since: Type.Integer(),
  at: Type.Integer(),
  id: Type.String(),
})
type Position = Static<typeof Position>

const HOUR_MS = 3_600_000
const STALE =
  'This node does not follow the catalog at present, so recent changes of keys, rules, drains and resources may be missing.'
const CUT_OFF =
  'This node may lack instances of other nodes at present, and therefore their changes.'
const NO_EDITS = 'The rows of resources lack their edits, since the catalog does not answer.'
const PARTIAL_AUDIT = 'The audit log was not searched completely, so some keys lack their author.'
const NO_AUDIT =
  'Only a history or the audit log names the author of a key, so other changes of keys are omitted.'
const NO_AUTHOR =
  'Some changes have no known author, and may be missing here: ends of drains of machines, and new weights or metadata. If the nodes write an audit log, it has these requests.'

export class Changes {
  readonly #options: ChangesOptions
  readonly #authors: KeyAuthors

  constructor(options: ChangesOptions) {
    this.#options = options
    this.#authors = new KeyAuthors(options.clock)
  }

  /** Returns a page of rows, newest first. Rejects with `invalid_argument`. */
  async list(request: ChangesRequest): Promise<ChangesPage> {
    const { recorder, instances, clock } = this.#options
    const { viewer, limit, until = Infinity, person } = request
    const position = request.after === undefined ? undefined : positionOf(request.after)
    const since =
      position?.since ??
      request.since ??
      Math.max(0, Math.floor(Math.min(until, clock.wallMs())) - HOUR_MS)
    if (since > until) throw invalidArgument('"since" must not be later than "until".')
    const isInPeriod = ({ at, firstAt }: ChangeRecord): boolean => at >= since && firstAt <= until
    await recorder.catchUp()
    const isInEnv = ({ env }: ChangeRecord): boolean =>
      env === undefined || request.service !== undefined || env === (request.env ?? env)
    const isAsked = (record: ChangeRecord): boolean => isInPeriod(record) && isInEnv(record)
    const records = await stepwise(clock, this.#readable(isAsked, viewer))
    const selection = await selectionOf(this.#options, { filter: request, viewer, records })
    const kinds = kindsOf(request, selection)
    const isAhead = (row: Row): boolean => !position || newestFirst(position, row) < 0
    const hasResources = kinds.has('resource') && (!viewer || viewer.mayReadPath !== undefined)
    const ofResources = {
      sinceMs: since,
      untilMs: until,
      machines: selection.machines,
      among: viewer?.mayReadPath,
      hasRuns: request.kind === undefined,
      startedAtMs: recorder.startedAtMs,
    }
    const [own, resources] = await Promise.all([
      this.#rowsOf(records, { request, kinds, selection, isAhead }),
      hasResources ? readResources(this.#options, ofResources) : NO_RESOURCES,
    ])
    const isWanted = (row: Row): boolean => isAhead(row) && isBy([row], person)
    const others = await stepwise(clock, filtered(resources.rows, isWanted))
    const all = [...own.rows, ...others].sort(newestFirst)
    const page = all.slice(0, limit)
    const last = all.length > limit ? page.at(-1) : undefined
    const rows = await resources.withEdits(page)
    const sources = this.#sourcesOf(kinds, resources)
    const { node, env } = instances.place
    const { interruptions } = recorder
    const gaps = [
      ...gapsOf({ node, sinceMs: since, untilMs: until, sources, interruptions }),
      ...this.#presentGaps(),
      ...(selection.gaps ?? []),
      ...(resources.gap === undefined ? [] : [resources.gap]),
      ...own.gaps,
      ...(rows ? [] : [NO_EDITS]),
    ]
    const changes = await stepwise(clock, this.#present(rows ?? page))
    const next = last && JSON.stringify({ since, at: last.at, id: last.id })
    return { changes, next, since, sources, gaps, node, env }
  }

  /** Returns the records that a caller asks for and may read, newest first. */
  *#readable(
    isAsked: (record: ChangeRecord) => boolean,
    viewer: ChangeViewer | undefined,
  ): Steps<ChangeRecord[]> {
    const all = this.#options.recorder.journal.records
    const directory = new MachineDirectory(this.#options, viewer)
    // Once an agent has stopped, the directory finds its machine only through the inventory.
    const withAgent = viewer?.seesAgents ? yield* machinesWithAgent(all.values()) : undefined
    const mayRead = ({ kind, name, env = '' }: ChangeRecord): boolean => {
      if (!viewer) return true
      if (kind === 'key' || kind === 'lease') return viewer.mayReadKey(name)
      if (kind === 'sentinel') return viewer.mayReadRules(name)
      if (kind === 'machine')
        return viewer.seesMachines || withAgent?.has(hostKey(name)) || directory.find(name).isListed
      return viewer.mayRead({ env, service: name })
    }
    const records: ChangeRecord[] = []
    for (const record of all.values()) {
      if (isAsked(record) && mayRead(record)) records.push(record)
      yield viewer ? 4 : 1
    }
    // The records are nearly in order, so the sort takes few steps.
    return records.reverse().sort(newestFirst)
  }

  async #rowsOf(
    records: readonly ChangeRecord[],
    { request, kinds, selection, isAhead }: Reading,
  ): Promise<{ readonly rows: readonly Row[]; readonly gaps: readonly string[] }> {
    const { clock, audit, clusterAudit } = this.#options
    const { person, viewer, limit, kind, machine, key, prefix } = request
    // A machine's row lists its effects on services, so it needs the records of instances too.
    const isSelected = (record: ChangeRecord): boolean =>
      (kinds.has(record.kind) || (kind === 'machine' && record.kind === 'instance')) &&
      selection.has(record)
    const selected = await stepwise(clock, filtered(records, isSelected))
    const unsigned = selected.filter(
      (one) => sourceOf(one) !== 'instances' && one.kind !== 'sentinel' && !one.principal,
    )
    const readsAudit = audit.hasLog && viewer?.mayReadAudit !== false
    const isFound = !readsAudit || (await this.#authors.find(unsigned, clusterAudit))
    const authorsOf = (record: ChangeRecord): readonly Author[] =>
      readsAudit && !record.principal ? this.#authors.of(record) : []
    const hasBursts = [kind, machine, key, prefix].every((one) => one === undefined)
    function* combined(): Steps<Row[]> {
      const signed: Row[] = []
      for (const record of selected) {
        const authors = authorsOf(record)
        if (isBy([record, ...authors], person))
          signed.push(authors.length === 1 ? { ...record, ...authors[0] } : record)
        yield 2
      }
      const rows = yield* withEffects(signed)
      const all = hasBursts ? yield* withBursts(rows) : rows
      return yield* filtered(all, (row) => kinds.has(row.kind) && isAhead(row))
    }
    const rows = (await stepwise(clock, combined())).slice(0, limit + 1)
    const lacksAudit = person !== undefined && !readsAudit && unsigned.length > 0
    const gaps = [
      ...(lacksAudit ? [NO_AUDIT] : []),
      ...(isFound ? [] : [PARTIAL_AUDIT]),
      ...(person !== undefined && selected.some(lacksAuthor) ? [NO_AUTHOR] : []),
    ]
    return { rows, gaps }
  }

  #sourcesOf(kinds: ReadonlySet<ChangeKind>, { completeSince }: ResourceRows): ChangeSource[] {
    const { journal } = this.#options.recorder
    const own = new Set(
      [...kinds].flatMap((kind) => (kind === 'resource' ? [] : sourceOf({ kind }))),
    )
    return [
      ...Array.from(own, (source) => ({ source, completeSince: journal.completeSince[source] })),
      ...(completeSince === undefined ? [] : [{ source: 'resources', completeSince } as const]),
    ]
  }

  #presentGaps(): string[] {
    const { catalog, instances } = this.#options
    const point = catalog.readNow()
    return [
      ...(point && point.staleMs === undefined ? [] : [STALE]),
      ...(instances.gapToPeers === undefined ? [] : [CUT_OFF]),
    ]
  }

  /** Omits the internal fields, and names the versions of a key only if its history still has them. */
  *#present(rows: readonly Row[]): Steps<ChangeRow[]> {
    const { catalog } = this.#options
    const changes: ChangeRow[] = []
    for (const {
      hosts: _hosts,
      leadMs: _leadMs,
      revision = 0,
      firstRevision = revision,
      ...row
    } of rows) {
      const hasVersions = row.kind === 'key' && revision > 0 && catalog.readNow() !== undefined
      const versions = hasVersions ? catalog.kvHistory.of(row.name).versions : []
      const isKept = versions.some((one) => one.revision === revision)
      const earlier =
        isKept && row.action !== 'created' && versions.find((one) => one.revision < firstRevision)
      changes.push({
        ...row,
        ...(isKept && { revision }),
        ...(earlier && { earlierRevision: earlier.revision }),
      })
      yield 16
    }
    return changes
  }
}

interface Reading {
  readonly request: ChangesRequest
  readonly kinds: ReadonlySet<ChangeKind>
  readonly selection: Selection
  /** Whether a row comes after the previous page. */
  readonly isAhead: (row: Row) => boolean
}

function kindsOf({ kind, key }: ChangeFilter, selection: Selection): Set<ChangeKind> {
  const isWanted = (one: ChangeKind): boolean =>
    kind === undefined ? one !== 'lease' || key !== undefined : one === kind
  return new Set((selection.kinds ?? CHANGE_KINDS).filter(isWanted))
}

function isBy(authors: readonly Author[], person: string | undefined): boolean {
  const text = person?.toLowerCase()
  if (text === undefined) return true
  return authors.some(({ principal, subject, user }) =>
    [principal, subject, user].some((name) => name?.toLowerCase().includes(text)),
  )
}

function* machinesWithAgent(records: Iterable<ChangeRecord>): Steps<Set<string>> {
  const keys = new Set<string>()
  for (const { kind, action, name } of records) {
    if (kind === 'machine' && action !== 'drained' && action !== 'undrained')
      keys.add(hostKey(name))
    yield 1
  }
  return keys
}

/** Whether somebody may have ordered a change, although the node does not know who. */
function lacksAuthor({ kind, action, principal }: ChangeRecord): boolean {
  const isEndOfDrain = kind === 'machine' && action === 'undrained'
  return !principal && (isEndOfDrain || action === 'weighted' || action === 'edited')
}

function* filtered<T>(items: readonly T[], isKept: (item: T) => boolean): Steps<T[]> {
  const kept: T[] = []
  for (const item of items) {
    if (isKept(item)) kept.push(item)
    yield 8
  }
  return kept
}

function positionOf(text: string): Position {
  const position = tryJson(text)
  if (Check(Position, position)) return position
  throw invalidArgument(
    'The cursor does not belong to this list; omit it to start from the first page.',
    { field: 'cursor' },
  )
}
