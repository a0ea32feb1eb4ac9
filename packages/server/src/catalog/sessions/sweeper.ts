import { unlessCode } from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import { COMMIT_LIMITS, type Commit, type Operation } from '../engine.ts'
import { operationBytes } from '../engine/check-commit.ts'
import { unchanged } from '../engine/commit-parts.ts'
import type { History } from '../history/history.ts'
import { kvKey } from '../key-schema.ts'
import { KV_LIMITS } from '../limits.ts'
import type { ViewTables } from '../view/tables.ts'
import type { MarkedKey } from './mark-table.ts'
import { markKey, sessionKey, writeMark } from './records.ts'
import type { Session } from './session-table.ts'

const RETRY_MS = 500

/**
 * Releases the keys of ended sessions, and deletes stale marks and expired lock delays. Every node
 * sweeps, and compares reject duplicate commits, so no leader is needed.
 */
export class Sweeper {
  readonly #core: CatalogCore
  readonly #history: History
  #running: Promise<void> | undefined
  #cancelTimer: (() => void) | undefined
  #hasFailed = false

  constructor(core: CatalogCore, history: History) {
    this.#core = core
    this.#history = history
    core.view.steps.add(() => {
      if (!this.#hasFailed && hasWork(core.tables)) void this.sweep()
    })
  }

  /** Resolves when the view has nothing to sweep, or after a failure, which is retried later. */
  sweep(): Promise<void> {
    this.#running ??= this.#run()
    return this.#running
  }

  /** Call it when the plane has stopped. */
  async stop(): Promise<void> {
    await this.#running
    this.#cancelTimer?.()
  }

  async #run(): Promise<void> {
    const { clock } = this.#core.options
    const { signal } = this.#core.stopping
    // The view calls `sweep` while it applies a revision. Let it finish first.
    await Promise.resolve()
    this.#cancelTimer?.()
    this.#hasFailed = false
    while (!signal.aborted && !this.#hasFailed) {
      const commit = nextCommit(this.#core.tables, clock.monotonicMs())
      if (!commit) break
      this.#hasFailed = !(await this.#send(commit))
    }
    this.#running = undefined
    let waitMs = this.#hasFailed ? RETRY_MS : Number.POSITIVE_INFINITY
    for (const { untilMs } of this.#hasFailed ? [] : this.#core.tables.marks.delays.values()) {
      waitMs = Math.min(waitMs, Math.max(1, untilMs - clock.monotonicMs()))
    }
    if (signal.aborted || !Number.isFinite(waitMs)) return
    this.#cancelTimer = clock.after(waitMs, () => void this.sweep())
  }

  /**
   * Sends a commit. Returns whether the view has advanced, through this commit or a competing
   * commit from another node.
   */
  async #send(commit: Commit): Promise<boolean> {
    const before = this.#core.view.revision
    const result = await unlessCode('any', () => this.#history.commit(commit, {}))
    if (!result) return false
    return (await this.#core.waitForView(result.revision)) && this.#core.view.revision > before
  }
}

function hasWork({ marks, sessions }: ViewTables): boolean {
  return marks.hasNewDelay || marks.toSweep.size > 0 || sessions.toSweep.size > 0
}

/** Builds the next commit of cleanups, and drops the entries of `toSweep` that need none. */
function nextCommit(tables: ViewTables, nowMs: number): Commit | undefined {
  const { marks } = tables
  marks.hasNewDelay = false
  const commit = { compares: [] as Commit['compares'][number][], then: [] as Operation[] }
  let bytes = 0
  for (const { stored, modRevision, writes } of cleanups(tables, nowMs)) {
    // The compare has no more bytes than a write of the same key.
    for (const write of writes) bytes += operationBytes(write)
    if (commit.then.length > 0 && bytes > KV_LIMITS.valueBytes / 2) break
    commit.then.push(...writes)
    if (commit.compares.push(unchanged(stored, modRevision)) === COMMIT_LIMITS.compares) break
  }
  return commit.then.length > 0 ? commit : undefined
}

/** Writes that are committed only if the key `stored` still has this revision. */
interface Cleanup {
  readonly stored: string
  readonly modRevision: number
  readonly writes: readonly Operation[]
}

/**
 * Yields the pending cleanups. No two cleanups write the same key, so any of them can share a
 * commit.
 */
function* cleanups({ marks, sessions }: ViewTables, nowMs: number): Generator<Cleanup, void> {
  const released = new Set<string>()
  for (const id of sessions.toSweep) {
    const session = sessions.recordOf(id)
    const before = released.size
    for (const key of sessions.living(id) ? [] : marks.heldBy(id)) {
      const entry = marks.get(key)
      released.add(key)
      if (entry) yield release(entry, session)
    }
    if (released.size > before) continue
    if (session && !sessions.living(id)) yield removal(sessionKey(id), session.createRevision)
    else sessions.toSweep.delete(id)
  }
  for (const key of marks.toSweep) {
    const stale = marks.staleMarksOf(key)
    if (stale.length === 0) marks.toSweep.delete(key)
    for (const { stored, modRevision } of stale) yield removal(stored, modRevision)
  }
  for (const [key, { untilMs, modRevision }] of marks.delays) {
    if (untilMs <= nowMs && !released.has(key)) yield removal(markKey('w', key), modRevision)
  }
}

function removal(stored: string, modRevision: number): Cleanup {
  return { stored, modRevision, writes: [{ kind: 'delete', key: stored }] }
}

function release(entry: MarkedKey, session: Session | undefined): Cleanup {
  const { key, value, lease, lockCount, modRevision } = entry
  const { atEnd = 'release', lockDelayMs: delayMs = 0 } = session ?? {}
  const stored = kvKey(key)
  const writes: Operation[] =
    atEnd === 'delete'
      ? [{ kind: 'delete', key: stored }]
      : [
          { kind: 'put', key: stored, value, ...(lease !== 0 && { lease }) },
          writeMark('h', key, { count: lockCount }),
        ]
  if (delayMs > 0) writes.push(writeMark('w', key, { delayMs }))
  return { stored, modRevision, writes }
}
