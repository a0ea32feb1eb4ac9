/**
 * The environment of an engine under test, and helpers for the tests of the contract.
 *
 * @module
 */

import { start, type RunningActor } from '@rollcall/runtime'
import { expect, onTestFinished } from 'vitest'
import type {
  Batch,
  Commit,
  CommitResult,
  Engine,
  KeyValue,
  Operation,
} from '../../catalog/engine.ts'

/** A place for one engine. Its content is still there when the engine is opened again. */
export interface EngineStorage {
  /** A new catalog starts after `startRevision`. */
  open(startRevision?: number): Promise<Engine>
  /** Advances the clock that ends leases. */
  elapse(ms: number): Promise<void>
}

export interface EngineKind {
  readonly name: string
  /** Whether the content survives the engine. */
  readonly keeps: boolean
  /**
   * Whether leases pause while the engine is closed, and then have their full ttl. Otherwise they
   * continue, because another process keeps them.
   */
  readonly leasesRest: boolean
  /** How many milliseconds after its ttl a lease may end. */
  readonly lateMs: number
  storage(): Promise<EngineStorage>
}

/** A running engine, and how to stop it. */
export interface RunningEngine {
  readonly engine: Engine
  readonly storage: EngineStorage
  readonly stop: () => Promise<void>
}

/** Opens an engine in a new or existing storage, and stops it at the end of the test. */
export async function live(
  kind: EngineKind,
  storage?: EngineStorage,
  startRevision: number = 0,
): Promise<RunningEngine> {
  const place = storage ?? (await kind.storage())
  const engine = await place.open(startRevision)
  const running: RunningActor = start(engine)
  const stop = async () => {
    await running[Symbol.asyncDispose]()
  }
  onTestFinished(stop)
  return { engine, storage: place, stop }
}

export const bytes = (text: string): Uint8Array => Buffer.from(text)

export function put(key: string, value = '', lease?: number): Operation {
  const operation = { kind: 'put', key, value: bytes(value) } as const
  return lease === undefined ? operation : { ...operation, lease }
}

export const remove = (key: string): Operation => ({ kind: 'delete', key })
export const removeBelow = (prefix: string): Operation => ({ kind: 'delete_prefix', prefix })
export const read = (key: string): Operation => ({ kind: 'get', key })

/** A commit without compares. */
export const doing = (...then: readonly Operation[]): Commit => ({ compares: [], then })

export async function doAll(engine: Engine, ...then: readonly Operation[]): Promise<CommitResult> {
  return await engine.commit(doing(...then))
}

/** Returns all keys in order, with their values as text. */
export async function contentOf(engine: Engine, prefix = ''): Promise<Record<string, string>> {
  const content: [string, string][] = []
  let after: string | undefined
  for (;;) {
    const query = { prefix, limit: 1_000 }
    const page = await engine.range(after === undefined ? query : { ...query, after })
    for (const { key, value } of page.entries) content.push([key, text(value)])
    if (!page.more) return Object.fromEntries(content)
    after = page.entries.at(-1)?.key
  }
}

const text = (value: Uint8Array): string => Buffer.from(value).toString()

/** Converts the value of an entry to text. */
export function plain({ key, value, createRevision, modRevision, lease }: KeyValue) {
  return { key, value: text(value), createRevision, modRevision, lease }
}

/** Collects the batches of a watch until `isEnough`, then ends it. */
export async function collect(
  watch: (signal: AbortSignal) => AsyncIterable<readonly Batch[]>,
  isEnough: (batches: readonly Batch[]) => boolean,
): Promise<readonly Batch[]> {
  const stop = new AbortController()
  const seen: Batch[] = []
  if (isEnough(seen)) return seen
  for await (const batches of watch(stop.signal)) {
    seen.push(...batches)
    if (isEnough(seen)) stop.abort()
  }
  return seen
}

/** Returns the changes of a range of revisions. */
export async function watched(engine: Engine, from: number, to: number): Promise<readonly Batch[]> {
  const batches = await collect(
    (signal) => engine.watch(from, signal),
    (some) => (some.at(-1)?.revision ?? from - 1) >= to,
  )
  return batches.filter(hasChanges)
}

/** Returns the first revision with changes, starting at `from`, in short form. */
export async function nextChange(engine: Engine, from: number): Promise<[number, ...string[]]> {
  const batches = await collect(
    (signal) => engine.watch(from, signal),
    (some) => some.some(hasChanges),
  )
  const found = batches.find(hasChanges)
  return found ? inShort(found) : [from]
}

/** Fails if anything has changed after a revision. */
export async function expectNothingSince(engine: Engine, revision: number): Promise<void> {
  const probe = await doAll(engine, put('probe'))
  expect(await nextChange(engine, revision + 1)).toEqual([probe.revision, '+probe='])
}

/** Whether the batch contains changes, not only a revision. */
export function hasChanges({ changes }: Batch): boolean {
  return changes.length > 0
}

/** A batch in short form: `+key=value` and `-key`. */
export function inShort({ revision, changes }: Batch): [number, ...string[]] {
  return [
    revision,
    ...changes.map((change) =>
      change.kind === 'put' ? `+${change.entry.key}=${text(change.entry.value)}` : `-${change.key}`,
    ),
  ]
}
