/**
 * Concurrent commits with many conflicts. Their result must equal that of a map which executes them
 * one after the other, in the order of their revisions.
 *
 * @module
 */

import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Commit, CommitResult, Compare, Engine, Operation } from '../../catalog/engine.ts'
import { live, watched, type EngineKind } from './storage.ts'
import { Model } from './model.ts'

const RUNS = rounds(3, 15)

// With few keys, nearly all commits conflict. Some keys are prefixes of others.
const key = fc.constantFrom('a', 'a/1', 'a/2', 'b', 'b/1')
const prefix = fc.constantFrom('', 'a', 'a/', 'b/')
const value = fc.constantFrom('x', 'y', 'z').map((text) => Buffer.from(text))
const age = fc.nat(6)

/** Creates a commit for the newest revision at that time. */
export type Unplaced = (revision: number) => Commit

const operation: fc.Arbitrary<Operation> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('put' as const), key, value }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('delete' as const), key }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('delete_prefix' as const), prefix }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('get' as const), key }) },
)

/** Revisions in compares are relative to the newest. */
const compare: fc.Arbitrary<Compare> = fc.oneof(
  fc.record({ kind: fc.constant('exists' as const), key, exists: fc.boolean() }),
  fc.record({ kind: fc.constant('value' as const), key, value }),
  fc.record({ kind: fc.constant('empty' as const), prefix }),
  fc.record({ kind: fc.constant('unchanged_since' as const), prefix, revision: age }),
  fc.record({
    kind: fc.constant('revision' as const),
    key,
    of: fc.constantFrom('create' as const, 'mod' as const),
    is: fc.constantFrom('=' as const, '<' as const, '>' as const),
    revision: age,
  }),
)

const branch = fc.array(operation, { maxLength: 4 }).map(withoutDoubleWrites)
/** Commits with many conflicts. */
export const conflictingCommit: fc.Arbitrary<Unplaced> = fc
  .record({ compares: fc.array(compare, { maxLength: 3 }), then: branch, otherwise: branch })
  .map((drawn) => (revision) => ({
    ...drawn,
    compares: drawn.compares.map((one) =>
      'revision' in one ? { ...one, revision: Math.max(0, revision - one.revision) } : one,
    ),
  }))
const commitRounds = fc.array(fc.array(conflictingCommit, { minLength: 1, maxLength: 12 }), {
  minLength: 1,
  maxLength: 6,
})

export function serialOrderContract(kind: EngineKind): void {
  test('concurrent commits have the same result as commits in sequence, also for watchers', async () => {
    await fc.assert(
      fc.asyncProperty(commitRounds, async (drawn) => {
        const { engine, stop } = await live(kind)
        const first = await engine.revision()
        const done: Done[] = []
        for (const round of drawn) {
          const newest = await engine.revision()
          done.push(...(await Promise.all(round.map((make) => doOne(engine, make(newest))))))
        }
        const model = new Model()
        judge(model, done)
        const { entries } = await engine.range({ prefix: '', limit: 100 })
        expect(new Map(entries.map((entry) => [entry.key, entry]))).toEqual(model.entries)
        const last = await engine.revision()
        const followed = new Model()
        for (const batch of await watched(engine, first + 1, last)) followed.follow(batch)
        expect(followed.entries).toEqual(model.entries)
        await stop()
      }),
      { numRuns: RUNS },
    )
  })
}

interface Done {
  readonly commit: Commit
  readonly answer: CommitResult
}

async function doOne(engine: Engine, commit: Commit): Promise<Done> {
  return { commit, answer: await engine.commit(commit) }
}

/**
 * Compares the answers with the model, in the order of the revisions. Commits can share a revision
 * if they do not conflict. Those with changes are evaluated before those without.
 */
function judge(model: Model, done: readonly Done[]): void {
  const inOrder = done.toSorted(
    (left, right) =>
      left.answer.revision - right.answer.revision ||
      Number(changes(right)) - Number(changes(left)),
  )
  for (const { commit, answer } of inOrder) {
    const { revision, ...result } = answer
    expect({ commit, revision, ...result }).toEqual({
      commit,
      revision,
      ...model.do(commit, revision),
    })
  }
}

function changes({ answer }: Done): boolean {
  return answer.results.some(
    (result) => result.kind === 'put' || (result.kind === 'deleted' && result.count > 0),
  )
}

function withoutDoubleWrites(operations: readonly Operation[]): Operation[] {
  const kept: Operation[] = []
  for (const operation of operations)
    if (!kept.some((one) => clashes(one, operation))) kept.push(operation)
  return kept
}

function clashes(left: Operation, right: Operation): boolean {
  if (left.kind === 'get' || right.kind === 'get') return false
  if (left.kind === 'delete_prefix')
    return right.kind === 'put' && right.key.startsWith(left.prefix)
  if (right.kind === 'delete_prefix')
    return left.kind === 'put' && left.key.startsWith(right.prefix)
  return left.key === right.key
}
