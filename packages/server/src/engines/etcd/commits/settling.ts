/**
 * Settles the commits of a batch that etcd has executed.
 *
 * @module
 */

import { hasCode, RegistryError } from '@rollcall/protocol/errors'
import type { Commit, CommitResult } from '../../../catalog/engine.ts'
import type { CommitRequest } from './commit-request.ts'
import type { BatchPart, QueuedCommit } from './cut-batch.ts'
import type { EtcdClient } from '../client/etcd-client.ts'
import { outcomeUnknown } from '../client/etcd-failure.ts'
import { toLogical, type Generation, type ContentLocation } from '../generation.ts'
import type { ResponseOp } from '../client/messages.ts'
import { PastContent } from './replay.ts'

/** A commit in the queue, and the promise of its caller. */
export interface Job extends QueuedCommit, Omit<CommitRequest, keyof BatchPart> {
  /** The active generation when the commit was submitted. */
  readonly generation: Generation
  /** The caller's commit. Absent for the engine's own writes, which have no conditions. */
  readonly commit: Commit | undefined
  readonly resolve: (result: CommitResult) => void
  readonly reject: (error: unknown) => void
}

/** Where a batch was executed, and at which etcd revision. */
export interface DoneAt {
  readonly place: ContentLocation
  readonly etcdRevision: number
}

/** Settles each job with its part of etcd's answer. */
export function settleAnswered(
  jobs: readonly Job[],
  answers: readonly (readonly ResponseOp[])[],
  { place, etcdRevision }: DoneAt,
): void {
  const revision = toLogical(place.generation, etcdRevision)
  for (const [at, job] of jobs.entries()) {
    settle(job, () => job.decode(answers[at] ?? [], revision))
  }
}

/**
 * Settles the jobs of a batch whose response was lost, by evaluating them again on the content from
 * before the batch. If etcd cannot provide that content, rejects with `outcome_unknown` and settles
 * no job.
 */
export async function settleUnanswered(
  client: EtcdClient,
  jobs: readonly Job[],
  { place, etcdRevision }: DoneAt,
): Promise<void> {
  const commits = jobs.flatMap(({ commit }) => commit ?? [])
  const access = { client, place }
  const past = await PastContent.before(etcdRevision, commits, access).catch((error: unknown) => {
    if (!(error instanceof RegistryError)) throw error
    throw outcomeUnknown()
  })
  for (const job of jobs) {
    const { commit } = job
    settle(job, () =>
      commit ? judged(past, commit) : done(toLogical(place.generation, etcdRevision)),
    )
  }
}

/** The result of the engine's own writes. */
export function done(revision: number): CommitResult {
  return { revision, succeeded: true, results: [] }
}

function settle(job: Job, answer: () => CommitResult): void {
  try {
    job.resolve(answer())
  } catch (error) {
    job.reject(error)
  }
}

/** The batch was executed, so a missing lease is the only rejection that can be reported. */
function judged(past: PastContent, commit: Commit): CommitResult {
  try {
    return past.judge(commit)
  } catch (error) {
    throw hasCode(error, 'lease_not_found') ? error : outcomeUnknown()
  }
}
