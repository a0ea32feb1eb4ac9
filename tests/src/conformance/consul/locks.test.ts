/**
 * Consul's locks and blocking reads on three nodes, of which one is killed.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MemberNodes } from '../../support/member-nodes.ts'
import { askerOf, type Ask } from './pair.ts'

const IDS = ['n1', 'n2', 'n3']
const ROUNDS = 20

async function sessionAt(ask: Ask, fields: object = {}): Promise<string> {
  const { body } = await ask('PUT /v1/session/create', { LockDelay: '0s', ...fields })
  return (body as { ID: string }).ID
}

test('a lock has one holder and a prefix one index, also after a node was killed', async () => {
  await using nodes = new MemberNodes()
  await nodes.startAll(IDS)
  for (const id of IDS) await nodes.putSoon(id, `config/${id}`)
  const asks = IDS.map((id) => askerOf(nodes.server(id).url))
  const [first, second, third] = asks as [Ask, Ask, Ask]
  await nodes.untilVoters('n1', IDS.length)

  for (let round = 1; round <= ROUNDS; round += 1) {
    const clients = [...asks, ...asks]
    const ids = await Promise.all(clients.map((ask) => sessionAt(ask)))
    const tries = clients.map((ask, at) => ask(`PUT /v1/kv/lock?acquire=${ids[at]}`))
    const won = (await Promise.all(tries)).map(({ body }) => body)
    expect(won.filter((one) => one !== false)).toEqual([true])
    const holder = { Session: ids[won.indexOf(true)], LockIndex: round }
    for (const ask of asks) expect((await ask('GET /v1/kv/lock')).body).toMatchObject([holder])
    await Promise.all(ids.map((id) => second(`PUT /v1/session/destroy/${id}`)))
  }
  const puts = Array.from({ length: 90 }, async (_, at) => {
    const KV = { Verb: 'set', Key: 'hot', Flags: at }
    return (await asks[at % asks.length]?.('PUT /v1/txn', [{ KV }]))?.status
  })
  expect(new Set(await Promise.all(puts))).toEqual(new Set([200]))

  const list = 'GET /v1/kv/config/?keys'
  const holder = await sessionAt(third, { TTL: '10s' })
  await third(`PUT /v1/kv/lock?acquire=${holder}`)
  const [held, listed] = [await third('GET /v1/kv/lock'), await third(list)]
  const renewedMs = systemClock.monotonicMs()
  expect((await first(`PUT /v1/session/renew/${holder}`)).status).toBe(200)
  await nodes.server('n3').kill9()
  const isDeleted = async () => (await first('DELETE /v1/kv/config/n1')).body === true || undefined
  await until('the others accept a delete', isDeleted)
  const released = await second(`GET /v1/kv/lock?index=${held.index}&wait=1m`)
  expect(released.body).toEqual([expect.not.objectContaining({ Session: holder })])
  expect(systemClock.monotonicMs() - renewedMs).toBeGreaterThan(20_000)

  await nodes.start('n3')
  const isServed = async () => (await third(list)).status === 200 || undefined
  await until('the restarted node serves keys', isServed)
  const again = await third(`${list}&index=${listed.index}`)
  expect(again.body).toEqual(['config/n2', 'config/n3'])
  for (const ask of asks) expect((await ask(list)).index).toBe(again.index)
}, 180_000)
