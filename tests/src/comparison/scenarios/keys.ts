/**
 * Keys that one protocol writes and the others read, and keys that a session or a lease holds.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { valueAt, type Json } from '../judge/answer.ts'
import type { Request } from '../nodes/connections.ts'
import type { Recording, Scenario, Subject } from '../recording.ts'
import { recordReads } from './reads.ts'

const READS: Readonly<Record<string, Request>> = {
  'native key': { line: `GET ${API_BASE}/kv/app/db` },
  'native list': { line: `GET ${API_BASE}/kv?prefix=app/` },
  'native history': { line: `GET ${API_BASE}/kv-history/app/db` },
  'native held keys': { line: `GET ${API_BASE}/held-keys` },
  'Consul key': { line: 'GET /v1/kv/app/db' },
  'Consul raw key': { line: 'GET /v1/kv/app/db?raw' },
  'Consul folder': { line: 'GET /v1/kv/app/?keys&separator=/' },
  'raftd key': { line: 'GET /key/app/db' },
}

export const KEYS: Scenario = {
  name: 'keys and locks',
  async run(recording) {
    const node = await recording.startNode()
    await writeInEachProtocol(node)
    for (const behavior of ['release', 'delete']) await holdWithSession(node, behavior)
    await contendForLock(node)
    await listenToNacosConfig(recording, node)
  },
}

async function step(node: Subject, what: string, request: Request): Promise<void> {
  await node.recordValid(what, request)
  await recordReads(node, what, READS)
}

async function writeInEachProtocol(node: Subject): Promise<void> {
  const writes = {
    'keep versions': { line: `PUT ${API_BASE}/kv-retention?prefix=app/`, body: { versions: 5 } },
    'native put': { line: `PUT ${API_BASE}/kv/app/db`, body: 'one' },
    'Consul put with flags': { line: 'PUT /v1/kv/app/db?flags=42', body: 'two' },
    'Consul put of an existing key': { line: 'PUT /v1/kv/app/db?cas=0', body: 'three' },
    'raftd put': { line: 'PUT /key/app/db', body: 'four' },
    'Consul put of an empty value': { line: 'PUT /v1/kv/app/db' },
    'Consul delete of the folder': { line: 'DELETE /v1/kv/app?recurse' },
  }
  for (const [what, request] of Object.entries(writes)) await step(node, what, request)
}

async function holdWithSession(node: Subject, behavior: string): Promise<void> {
  const create = async (Name: string): Promise<string> => {
    const body = { Name, Behavior: behavior, LockDelay: '0s', TTL: '1h' }
    const line = 'PUT /v1/session/create'
    const answer = await node.recordValid(`${behavior}, create the ${Name}`, { line, body })
    return valueAt(answer.body, 'ID') as string
  }
  const [first, second] = [await create('first session'), await create('second session')]
  const lines = {
    'the first acquires': `PUT /v1/kv/app/db?acquire=${first}`,
    'the second tries': `PUT /v1/kv/app/db?acquire=${second}`,
    'the second tries to release': `PUT /v1/kv/app/db?release=${second}`,
    'the first renews': `PUT /v1/session/renew/${first}`,
    'the first is described': `GET /v1/session/info/${first}`,
    'the first ends': `PUT /v1/session/destroy/${first}`,
    'the second acquires': `PUT /v1/kv/app/db?acquire=${second}`,
    'the second releases': `PUT /v1/kv/app/db?release=${second}`,
  }
  for (const [what, line] of Object.entries(lines))
    await step(node, `${behavior}, ${what}`, { line })
}

async function contendForLock(node: Subject): Promise<void> {
  const lock = `${API_BASE}/locks/job`
  const grant = async (): Promise<Json | undefined> => {
    const answer = await node.send({ line: `POST ${API_BASE}/leases`, body: { ttlMs: 3_600_000 } })
    return valueAt(answer.body, 'id')
  }
  const [first, second] = [await grant(), await grant()]
  const acquire = (owner: string, lease: unknown): Request => ({
    line: `POST ${lock}/acquire`,
    body: { owner, lease },
  })
  const steps = {
    'the first acquires': acquire('first', first),
    'the first repeats': acquire('first', first),
    'the second tries': acquire('second', second),
    'the first lease ends': { line: `DELETE ${API_BASE}/leases/${JSON.stringify(first)}` },
    'the first tries': acquire('first', first),
    'the second acquires': acquire('second', second),
  }
  for (const [what, request] of Object.entries(steps)) {
    await node.record(`lock, ${what}`, request)
    await node.record(`lock, ${what} > native lock`, { line: `GET ${lock}` })
  }
}

async function listenToNacosConfig(recording: Recording, node: Subject): Promise<void> {
  await node.recordValid('Nacos, listen', {
    line: 'GRPC ConfigBatchListenRequest',
    body: { listen: true, configListenContexts: [{ group: 'g', dataId: 'a.yaml', md5: '' }] },
  })
  const config = '/nacos/v1/cs/configs?group=g&dataId=a.yaml'
  await node.recordValid('Nacos, publish', { line: `POST ${config}&type=yaml&content=a:+1` })
  const client = await node.connections.grpc()
  const { type, body } = await client.nextPush('ConfigChangeNotifyRequest')
  recording.add('Nacos, the push', { status: 200, headers: { type }, body: body as Json })
  await recordReads(node, 'Nacos, publish', {
    'Nacos config': { line: `GET ${config}` },
    'Consul keys': { line: 'GET /v1/kv/?recurse' },
  })
}
