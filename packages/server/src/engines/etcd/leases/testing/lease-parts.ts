/**
 * The parts of the engine that follow leases, on a scripted etcd and a fake clock.
 *
 * @module
 */

import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { ScriptedEtcd } from '../../../../testing/etcd/scripted-etcd.ts'
import { EtcdClient } from '../../client/etcd-client.ts'
import type { RequestOp } from '../../client/messages.ts'
import type { Method } from '../../client/methods.ts'
import { Keyspace } from '../../keyspace.ts'
import { LocalState } from '../../local-state.ts'
import { Reader } from '../../reader.ts'
import { encodeLeaseRecord, type LeasePhase } from '../lease-record.ts'
import { LeaseSchedule } from '../lease-schedule.ts'

export const TTL_MS = 5_000
/** A busy machine must not turn a call into a failure. */
const CALL_MS = 30_000
const STEP_MS = 100

/** A client that knows its unanswered calls. Streams do not count. */
class ObservedClient extends EtcdClient {
  readonly pending = new Set<Promise<unknown>>()

  override call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
  ): Promise<Response> {
    const call = super.call(method, request, CALL_MS).finally(() => this.pending.delete(call))
    this.pending.add(call)
    return call
  }
}

/** Opens an empty catalog. The caller runs the schedule. */
export async function setUpLeaseParts() {
  const etcd = await ScriptedEtcd.start()
  // gRPC compares deadlines with the real time.
  const client = new ObservedClient({ endpoints: [etcd.url], clock: systemClock, log: silentLog })
  onTestFinished(async () => {
    client.close()
    await etcd[Symbol.asyncDispose]()
  })
  const clock = new FakeClock()
  const keyspace = new Keyspace('/rollcall')
  const common = { client, clock, log: silentLog }
  const local = new LocalState({
    ...common,
    keyspace,
    node: 'n1',
    incarnation: 'a',
    startRevision: 0,
  })
  await local.ensure()
  const parts = { ...common, local, random: seededRandom(1) }
  const reader = new Reader(parts)
  const write = (operation: RequestOp) =>
    void etcd.content.txn({ compare: [], success: [operation] })
  const settle = async () => {
    do {
      await Promise.allSettled(client.pending)
      await clock.advance(0)
    } while (client.pending.size > 0)
  }
  return {
    etcd,
    clock,
    keyspace,
    parts,
    reader,
    schedule: new LeaseSchedule({ ...parts, reader }),
    /** Writes to etcd as another node. */
    write,
    /** Writes the record of a lease as another node. */
    putRecord: (
      id: number,
      { phase = 'live', generation = 1 }: { phase?: LeasePhase; generation?: number } = {},
    ) => {
      const value = encodeLeaseRecord({ ttlMs: TTL_MS, phase })
      write({ request_put: { key: keyspace.lease(generation, id), value } })
    },
    /** Advances the clock, which stands still while a call is unanswered. */
    run: async (ms: number) => {
      await settle()
      for (let passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
        await clock.advance(STEP_MS)
        await settle()
      }
    },
  }
}
