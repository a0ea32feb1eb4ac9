import type { Compare, KeyValue, Operation, OperationResult } from '../engine.ts'

/** Holds while a stored key has this `modRevision`; 0: while it does not exist. */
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
