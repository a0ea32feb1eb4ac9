/**
 * Connects `work()` of the SDK to the catalogs of simulated nodes, in place of HTTP. Each request
 * goes to a random node, as behind a load balancer.
 *
 * @module
 */

import type { JoinedMember, MemberBody, ReportBody } from '@rollcall/protocol'
import type { AssignmentQuery, Checkpoint, MemberAt } from '../../../client/src/work/groups.ts'
import type { WorkParts } from '../../../client/src/work/work.ts'
import { leaseNotFound } from '../../src/catalog/engine/lease-terms.ts'
import type { Catalog } from '../../src/catalog/index.ts'
import { assignmentView } from '../../src/fronts/native/coordination/group-answers.ts'
import type { SimProcess } from '../../src/testing/simulation/sim-process.ts'
import type { Network, Route } from './network.ts'
import type { GroupNode } from './node.ts'

type Limits = Pick<Route, 'signal' | 'timeoutMs'>

const MEMBER = { weight: 1, capacity: 1_000, labels: {} } as const
/** Shorter than the polls of the SDK, since a simulated crash closes no connection. */
const POLL_MS = 5_000

export function connect(
  from: SimProcess,
  network: Network,
  nodes: readonly GroupNode[],
): WorkParts['client'] {
  const call = <Answer>(
    limits: Limits,
    serve: (catalog: Catalog, at: SimProcess) => Promise<Answer>,
  ) => {
    const { process: to, catalog } = network.pick(nodes)
    return network.call({ ...limits, from, to }, () => serve(catalog, to))
  }
  const leases = {
    grant: (request: { ttlMs: number }) => call({}, (catalog) => catalog.leases.grant(request)),
    revoke: (id: number, limits: Limits) => call(limits, (catalog) => catalog.leases.revoke(id)),
    keepAlive: (id: number, limits: Limits) =>
      call(limits, async (catalog) => {
        const [lease] = (await catalog.leases.keepAlive([id])).renewed
        if (!lease) throw leaseNotFound(id)
        return lease
      }),
  }
  const groups = {
    join: (at: MemberAt, body: MemberBody, limits: Limits) =>
      call(limits, async (catalog) => ({
        ...at,
        ...(await catalog.groups.members.join({ ...MEMBER, ...at, ...body })),
      })),
    leave: (joined: JoinedMember, { returns, ...limits }: Limits & { returns?: boolean }) =>
      call(limits, (catalog) => catalog.groups.members.leave(joined, { returns })),
    report: (joined: JoinedMember, report: ReportBody, limits: Limits) =>
      call(limits, async (catalog) => {
        await catalog.readable({ minRevision: joined.inc })
        await catalog.groups.reports.report(joined, report)
      }),
    saveCheckpoint: (joined: JoinedMember, checkpoint: Checkpoint & { data: Uint8Array }) =>
      call({}, async ({ groups: served }) => {
        return (await served.saveCheckpoint({ ...joined, ...checkpoint })).revision
      }),
    checkpoint: (group: string, shard: string, query: Limits & { minRevision: number }) =>
      call(query, async (catalog) => {
        await catalog.readable(query)
        const stored = catalog.groups.get(group).checkpoints.get(shard)
        return stored && Buffer.from(stored.dataBase64, 'base64')
      }),
    assignment: (joined: JoinedMember, { after = 0, signal }: AssignmentQuery) =>
      call({ signal, timeoutMs: 1.2 * POLL_MS }, async (catalog, at) => {
        await catalog.readable({ minRevision: joined.inc })
        const look = () => catalog.groups.members.assignmentAfter(joined, after)
        if (!look()) await nextChange(catalog, joined.group, at)
        const assignment = look()
        return assignment && assignmentView(assignment)
      }),
  }
  return { leases, groups } as unknown as WorkParts['client']
}

function nextChange({ groups }: Catalog, group: string, { clock }: SimProcess): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      for (const stop of stops) stop()
      resolve()
    }
    const stops = [groups.subscribe(group, end), clock.after(POLL_MS, end)]
  })
}
