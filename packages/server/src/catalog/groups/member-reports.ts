/**
 * Members' reports about their work: which shards they have released, and which shards are failing.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { encodeJson } from '../engine/json-value.ts'
import { groupPartKey } from '../key-schema.ts'
import { commitOrLose, Lost, untilWon } from '../concurrency/lost-races.ts'
import { checkShardIds } from './group-checks.ts'
import type { GroupMembers, WorkerMembership } from './group-members.ts'
import { ackOf, type Ack, type Failure, type WorkerReport } from './group-records.ts'
import { groupOf, put } from './group-writes.ts'

export interface ReportRequest extends Pick<WorkerReport, 'sequence' | 'generation' | 'stopping'> {
  readonly leaving?: boolean | undefined
  /** The member may return, so it keeps its shards if the group has a grace period. */
  readonly returns?: boolean | undefined
  readonly failing?: number | undefined
  readonly failures?: readonly Omit<Failure, 'sinceMs'>[] | undefined
}

/** Characters that could change how a terminal shows the text around them. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}]+/gu

export class WorkerReports {
  readonly #core: CatalogCore
  readonly #members: Pick<GroupMembers, 'get'>

  constructor(core: CatalogCore, members: Pick<GroupMembers, 'get'>) {
    this.#core = core
    this.#members = members
  }

  /**
   * Confirms that a member has stopped all shards that were revoked up to a publication. Rejects with
   * `lease_lost`.
   */
  async acknowledge(membership: WorkerMembership, generation: number): Promise<void> {
    await this.#change(membership, (last) =>
      last.generation >= generation ? undefined : { ...last, generation },
    )
  }

  /** Replaces the last report of a member. Rejects with `lease_lost`. */
  async report(membership: WorkerMembership, request: ReportRequest): Promise<void> {
    const { sequence, generation, stopping, leaving = false, returns = false } = request
    const { failing = 0, failures: listed = [] } = request
    checkShardIds(stopping)
    checkShardIds(listed.map(({ shard }) => shard))
    const change = await this.#change(membership, ({ inc, generation: done, report: last }) => {
      if (last && last.sequence >= sequence) return undefined
      const { graceMs = 0 } = groupOf(this.#core, membership.group).spec ?? {}
      const keeps = returns && graceMs > 0 && this.#members.get(membership).state === 'active'
      const failures = listed.map(({ shard, error }) => ({
        shard,
        error: error.replaceAll(UNPRINTABLE, ' '),
        sinceMs: failureOf(last, shard)?.sinceMs ?? this.#core.options.clock.wallMs(),
      }))
      const report: WorkerReport = {
        sequence,
        generation,
        stopping,
        isLeaving: last?.isLeaving === true || (leaving && !keeps),
        failing: Math.max(failing, failures.length),
        failures,
      }
      return { inc, generation: stopping.length === 0 ? Math.max(done, generation) : done, report }
    })
    if (change) this.#log(membership, change)
  }

  /**
   * Applies `next` to the acknowledgement in the view and stores the result. Stores nothing if
   * `next` returns undefined.
   */
  #change(
    membership: WorkerMembership,
    next: (last: Ack) => Ack | undefined,
  ): Promise<Change | undefined> {
    const { group, member, inc } = membership
    const key = groupPartKey(group, 'ack', member)
    const followsAnother = () =>
      (groupOf(this.#core, group).assignments.get(member)?.inc ?? inc) !== inc
    return untilWon(this.#core, group, async () => {
      if (followsAnother()) await this.#core.readable({ consistency: 'linearizable' })
      const { lease } = this.#members.get(membership)
      // The stored acknowledgement decides when the earlier membership's shards are free, so do not
      // overwrite it. This membership has no shards yet.
      if (followsAnother()) return undefined
      const { acks } = groupOf(this.#core, group)
      const { generation = 0, report } = ackOf(acks, member, inc) ?? {}
      const ack = next({ inc, generation, report })
      if (!ack) return undefined
      const create = { kind: 'revision', of: 'create', is: '=', revision: inc } as const
      const revision = await commitOrLose(this.#core, {
        compares: [
          { ...create, key: groupPartKey(group, 'member', member) },
          unchanged(key, acks.get(member)?.revision ?? 0),
        ],
        then: [put(key, encodeJson(ack), lease)],
      })
      return revision instanceof Lost ? revision : { before: report, after: ack.report }
    })
  }

  #log({ group, member }: WorkerMembership, { before, after }: Change): void {
    const { failureLog: log } = this.#core
    for (const { shard, error: reason } of after?.failures ?? []) {
      if (failureOf(before, shard)?.error === reason) continue
      log.warn({ group, member, shard, reason }, 'the work on a shard fails')
    }
    if (after?.failing === 0 && (before?.failing ?? 0) > 0) {
      log.info({ group, member }, 'a worker has no failing shards any more')
    }
  }
}

interface Change {
  readonly before: WorkerReport | undefined
  readonly after: WorkerReport | undefined
}

function failureOf(report: WorkerReport | undefined, shard: string): Failure | undefined {
  return report?.failures.find((failure) => failure.shard === shard)
}
