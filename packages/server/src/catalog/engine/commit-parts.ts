import type { Compare, KeyValue, Operation, OperationResult } from '../engine.ts'

/**
 * Returns a compare that succeeds while the key has this `modRevision`. Revision 0 means that the
 * key must not exist.
 */
export function unchanged(key: string, revision: number): Compare {
  return { kind: 'revision', key, of: 'mod', is: '=', revision }
}

/** Returns what a `get` of a commit has found. */
export function entryOf(result: OperationResult | undefined): KeyValue | undefined {
  return result?.kind === 'got' ? result.entry : undefined
}

/** Compares and operations that go into a larger commit. */
export interface CommitPart {
  readonly compares: readonly Compare[]
  readonly operations: readonly Operation[]
}
