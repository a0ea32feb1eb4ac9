/**
 * The checkpoint of a shard whose instance is cancelled, and whose id another machine then takes.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { isList, valueAt, type Answer } from '../judge/answer.ts'
import type { Scenario, Subject } from '../recording.ts'

interface Member {
  readonly group: string
  readonly name: string
  readonly inc: number
}

const GROUP = `${API_BASE}/groups/readers`

export const WORKER_GROUPS: Scenario = {
  name: 'worker groups',
  async run(recording) {
    const node = await recording.startNode()
    // While instances may be missing, the coordinator removes no shard.
    await node.skipStartPhase()
    const member = await joinGroup(node)
    for (const [id, persistent] of [
      ['db-1', false],
      ['db-2', true],
    ] as const) {
      await replaceInstance(node, member, { id, persistent })
    }
  },
}

async function joinGroup(node: Subject): Promise<Member> {
  const settings = { source: { service: 'db' }, debounceMs: 0 }
  await node.recordValid('create the group', { line: `PUT ${GROUP}`, body: settings })
  const lease = await node.send({ line: `POST ${API_BASE}/leases`, body: { ttlMs: 3_600_000 } })
  const joined = await node.recordValid('join', {
    line: `PUT ${GROUP}/members/worker`,
    body: { lease: valueAt(lease.body, 'id') },
  })
  return { group: 'readers', name: 'worker', inc: Number(valueAt(joined.body, 'inc')) }
}

async function replaceInstance(
  node: Subject,
  member: Member,
  { id, persistent }: { readonly id: string; readonly persistent: boolean },
): Promise<void> {
  const instance = `${API_BASE}/services/db/instances/${id}`
  const checkpoint = `${GROUP}/shards/${id}/checkpoint`
  const register = (ip: string) =>
    node.send({ line: `PUT ${instance}`, body: { addresses: [`tcp://${ip}:5432`], persistent } })

  await register('10.0.0.1')
  const token = await untilAssigned(node, member, id)
  await node.recordValid(`${id}, save a checkpoint`, {
    line: `PUT ${checkpoint}`,
    body: { member: member.name, inc: member.inc, token, dataBase64: 'MTI=' },
  })
  await node.recordValid(`${id}, read the checkpoint`, { line: `GET ${checkpoint}` })

  await node.send({ line: `DELETE ${instance}` })
  await untilRevoked(node, member, id)
  await register('10.0.0.2')
  await untilAssigned(node, member, id)
  await node.record(`${id}, read the checkpoint after a cancel`, { line: `GET ${checkpoint}` })
}

/** Waits until the coordinator has given a shard to a member, and returns the token of the shard. */
export async function untilAssigned(node: Subject, member: Member, shard: string): Promise<number> {
  const hasShard = (answer: Answer) => tokenOf(answer, shard) !== undefined
  const answer = await node.until(`${shard} is assigned`, assignmentLine(member), hasShard)
  return Number(tokenOf(answer, shard))
}

async function untilRevoked(node: Subject, member: Member, shard: string): Promise<void> {
  const lacksShard = (answer: Answer) => tokenOf(answer, shard) === undefined
  const answer = await node.until(`${shard} is revoked`, assignmentLine(member), lacksShard)
  await node.send({
    line: `POST ${GROUP}/members/${member.name}/ack`,
    body: { inc: member.inc, generation: valueAt(answer.body, 'generation') },
  })
  const isGone = ({ body }: Answer) => !JSON.stringify(body).includes(`"${shard}"`)
  await node.until(`${shard} is gone`, `GET ${GROUP}/shards`, isGone)
}

function assignmentLine({ group, name, inc }: Member): string {
  return `GET ${API_BASE}/groups/${group}/members/${name}/assignment?inc=${inc}`
}

function tokenOf({ body }: Answer, shard: string): unknown {
  const shards = valueAt(body, 'shards')
  const found = isList(shards) ? shards.find((item) => valueAt(item, 'id') === shard) : undefined
  return found && valueAt(found, 'token')
}
