/**
 * Elections, on which locks and groups are built. A candidate is a key attached to a lease. The
 * queue is sorted by the revisions that created these keys; the revision is the fencing token of
 * the candidate. Commits that put keys of one election never share a revision, so no two candidates
 * have the same token, and every new leader or value has a distinct revision.
 *
 * @module
 */

import {
  hasCode,
  invalidArgument,
  limitExceeded,
  QUEUE_LIMIT,
  RegistryError,
} from '@rollcall/protocol/errors'
import type { WriteOutcome, CatalogCore } from '../catalog-core.ts'
import type { CommitResult, Operation } from '../engine.ts'
import { entryOf } from '../engine/commit-parts.ts'
import type { IdempotentWrites, WriteOptions } from '../idempotency/idempotency.ts'
import { candidacyKey, electionPrefix } from '../key-schema.ts'
import type { AmongLeases } from '../leases/find-lease.ts'
import { checkHolderTtl, useLeases } from '../leases/lease-use.ts'
import { ELECTION_LIMITS } from '../limits.ts'
import { checkKey, checkRevision, checkText, checkValue } from '../refusals.ts'
import { encodeCandidacy, type Candidacy } from './election-table.ts'

export interface CampaignRequest extends WriteOptions, AmongLeases {
  readonly name: string
  readonly candidate: string
  /** A native lease. The candidacy ends with it. */
  readonly lease: number
  readonly value: Uint8Array
  /**
   * If present, the candidate only joins an empty queue. Otherwise the call rejects with the error
   * that this function creates for the current leader.
   */
  readonly unlessLed?: (leader: Candidacy | undefined) => RegistryError
}

export interface ResignRequest extends WriteOptions {
  readonly name: string
  readonly candidate: string
  readonly token: number
}

export interface ProclaimRequest extends ResignRequest {
  readonly value: Uint8Array
}

export interface CampaignAnswer extends WriteOutcome {
  /** The revision that created the candidacy. */
  readonly token: number
  /** False if the candidate was in the queue already, under the same lease. */
  readonly created: boolean
}

export interface CandidateWritten extends WriteOutcome {
  readonly done: boolean
}

export class Elections {
  readonly #core: CatalogCore
  readonly #idempotent: IdempotentWrites

  constructor(core: CatalogCore, idempotent: IdempotentWrites) {
    this.#core = core
    this.#idempotent = idempotent
  }

  /**
   * Adds a candidate to the queue. Rejects with `already_exists` if it is in the queue under
   * another lease, and with `lease_lost` if its lease has ended.
   */
  async campaign(request: CampaignRequest): Promise<CampaignAnswer> {
    const { name, candidate, lease, value, idempotency, unlessLed } = request
    checkNames(name, candidate)
    checkValue(value)
    const key = candidacyKey(name, candidate)
    const serial = electionPrefix(name)
    const stored = encodeCandidacy({ sinceMs: this.#core.options.clock.wallMs(), value })
    try {
      const used = await useLeases(this.#core, [lease], request)
      checkHolderTtl(this.#core, lease)
      this.#checkLimits(name, candidate)
      const commit = {
        compares: [
          unlessLed
            ? ({ kind: 'empty', prefix: serial } as const)
            : ({ kind: 'exists', key, exists: false } as const),
        ],
        then: [{ kind: 'put', key, value: stored, lease } as const, ...used],
        otherwise: [{ kind: 'get', key } as const],
        serial,
      }
      return await this.#idempotent.commitOnce(idempotency, commit, {
        toAnswer: (result) => this.#entered(request, result),
        recover: async (token) => ({ token, created: true, ...(await this.#core.written(token)) }),
      })
    } catch (error) {
      throw hasCode(error, 'lease_not_found') ? leaseLost(lease) : error
    }
  }

  /** Removes a candidate from the queue. `done` is false if it was not there with this token. */
  async resign(request: ResignRequest): Promise<CandidateWritten> {
    checkCandidate(request)
    const { name, candidate } = request
    return this.#change(request, { kind: 'delete', key: candidacyKey(name, candidate) })
  }

  /** Changes the value of the leader. `done` is false if the candidate does not lead with this token. */
  async proclaim(request: ProclaimRequest): Promise<CandidateWritten> {
    checkCandidate(request)
    const { name, candidate, token, value } = request
    checkValue(value)
    // The view may not contain the latest leader yet.
    if (this.leader(name)?.token !== token) {
      await this.#core.readable({ consistency: 'linearizable' })
    }
    const leader = this.leader(name)
    if (leader?.token !== token) return this.#change(request, undefined)
    // A leader stays first in the queue until it leaves, so comparing its token is enough.
    const { sinceMs, lease } = leader
    const key = candidacyKey(name, candidate)
    const stored = encodeCandidacy({ sinceMs, value })
    return this.#change(request, { kind: 'put', key, value: stored, lease })
  }

  /** Returns the candidates in the view, the leader first. */
  queue(name: string): readonly Candidacy[] {
    return this.#core.tables.elections.queue(name)
  }

  /**
   * Returns the leader according to the view. The candidate may already have lost leadership; only
   * a write with its token can verify that it still leads.
   */
  leader(name: string): Candidacy | undefined {
    return this.queue(name)[0]
  }

  /** Calls `listener` after each change of the queue in the view. */
  subscribe(name: string, listener: () => void): () => void {
    return this.#core.view.keyFeed.subscribe(electionPrefix(name), listener)
  }

  /**
   * Commits an operation if the candidacy has the token. Without an operation, only looks up the
   * answer of an earlier attempt.
   */
  async #change(
    request: ResignRequest,
    operation: Operation | undefined,
  ): Promise<CandidateWritten> {
    const { name, candidate, token, idempotency } = request
    const key = candidacyKey(name, candidate)
    const answer = async (revision: number, done: boolean) => ({
      done,
      ...(await this.#core.written(revision)),
    })
    const commit = {
      compares: [
        { kind: 'exists', key, exists: true } as const,
        // An existing key never has the revision 0.
        { kind: 'revision', key, of: 'create', is: '=', revision: operation ? token : 0 } as const,
      ],
      then: operation ? [operation] : [],
      // Only puts need a revision of their own. A resignation may share a revision, which avoids
      // delaying the next candidate.
      ...(operation?.kind === 'put' && { serial: electionPrefix(name) }),
    }
    return this.#idempotent.commitOnce(idempotency, commit, {
      toAnswer: ({ revision, succeeded }) => answer(revision, succeeded),
      recover: (revision) => answer(revision, true),
    })
  }

  async #entered(
    request: CampaignRequest,
    { revision, succeeded, results }: CommitResult,
  ): Promise<CampaignAnswer> {
    const { name, candidate, lease, unlessLed } = request
    const existing = succeeded ? undefined : entryOf(results[0])
    if (existing && existing.lease !== lease) throw alreadyCandidate(candidate)
    const isBehind = !(await this.#core.waitForView(revision))
    if (unlessLed && !succeeded && !existing) throw unlessLed(this.leader(name))
    const token = existing?.createRevision ?? revision
    return { token, created: succeeded, revision, isBehind }
  }

  /** The limit is not exact, since other nodes may add candidates at the same time. */
  #checkLimits(name: string, candidate: string): void {
    const { candidates } = ELECTION_LIMITS
    const queue = this.queue(name)
    if (queue.length < candidates || queue.some((one) => one.candidate === candidate)) return
    throw limitExceeded(QUEUE_LIMIT, candidates, queue.length + 1)
  }
}

function checkCandidate({ name, candidate, token }: ResignRequest): void {
  checkNames(name, candidate)
  checkRevision('token', token)
}

function checkNames(name: string, candidate: string): void {
  if (name === '')
    throw invalidArgument('The name of an election must not be empty.', { field: 'name' })
  checkText('election name', name, ELECTION_LIMITS.nameBytes)
  checkText('escaped election name', electionPrefix(name), ELECTION_LIMITS.escapedNameBytes)
  checkKey(candidate, ELECTION_LIMITS.candidateBytes)
}

function alreadyCandidate(candidate: string): RegistryError {
  const message = `"${candidate}" is in the queue already, under another lease; use that lease, or another name.`
  return new RegistryError('already_exists', message, { details: { candidate } })
}

function leaseLost(lease: number): RegistryError {
  const message = `Lease ${lease} has ended, together with its candidacies; start again with a new lease.`
  return new RegistryError('lease_lost', message, { details: { lease } })
}
