import { describe, expect, test, vi } from 'vitest'
import { setUpAgents } from '../../../testing/catalog/machine-agents.ts'
import { AT_ONCE } from './writer.ts'

const PAY = { hostname: 'pay-1' }

describe('an ip that came from the agent', () => {
  test('follows the agent within two seconds, and is no further property', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    s.report('pay-1', '10.0.0.2,fd00::2')
    await s.clock.advance(2_000)
    expect(s.rows('pay-1')).toEqual([{ ...PAY, ip: '10.0.0.2', status: 'online' }])
    expect(s.origins('pay-1')).toEqual([true])
    expect(s.catalog.machines.namesSetAt('10.0.0.2')).toEqual([])
  })

  test('gets no further address while its own is valid', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    await s.runs('pay-1', '192.168.5.1,10.0.0.1,172.17.0.1')
    expect([s.ips('pay-1'), s.origins('pay-1')]).toEqual([['10.0.0.1'], [true]])
    await s.runs('pay-1', '192.168.5.1')
    await s.runs('pay-1', '10.0.0.2,192.168.5.1')
    expect(s.ips('pay-1')).toEqual(['10.0.0.2'])
  })

  test('follows after a move, a copy, a restart of the bridge and a write of 0.7.0', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    s.cancel('pay-1')
    await s.running[Symbol.asyncDispose]()
    const transfer = { type: 'machine', ids: [s.idOf('pay-1')] }
    await s.catalog.resources.move({ ...transfer, from: 'pool', to: 'a' })
    await s.catalog.resources.copy({ ...transfer, from: 'a', to: 'b' })
    await s.addAsEarlierRelease({ ...PAY, ip: '10.0.0.1', status: 'dead' })
    s.follow()
    await s.runs('pay-1', '10.0.0.2')
    expect(s.ips('pay-1')).toEqual(['10.0.0.2', '10.0.0.2', '10.0.0.2'])
  })

  test.each(['127.0.0.1', '172.17.0.1'])(
    'follows if the agent had only %s at first',
    async (ip) => {
      const s = await setUpAgents()
      s.report('pay-1', ip, { metadata: { 'rollcall.bridges': '172.17.0.1/16' } })
      while (s.rows('pay-1').length === 0) await s.clock.advance(100)
      expect([s.ips('pay-1'), s.origins('pay-1')]).toEqual([['127.0.0.1'], [true]])
      await s.runs('pay-1', '10.0.0.1')
      expect(s.ips('pay-1')).toEqual(['10.0.0.1'])
    },
  )

  test('stays while the agent has only loopback or bridges, and omits bridges', async () => {
    const s = await setUpAgents()
    const metadata = { 'rollcall.bridges': '172.17.0.1/16' }
    await s.runs('pay-1', '10.0.0.1,172.17.0.1', { metadata })
    for (const addresses of ['127.0.0.1', '172.17.0.1', '']) {
      await s.runs('pay-1', addresses, { metadata })
      expect([s.ips('pay-1'), s.origins('pay-1')]).toEqual([['10.0.0.1'], [true]])
    }
  })

  test('stays while two agents with its name disagree', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    s.report('pay-1', '10.0.0.8', { env: 'test' })
    await s.clock.advance(2_000)
    await s.runs('pay-1', '10.0.0.2')
    expect(s.ips('pay-1')).toEqual(['10.0.0.1'])
    s.plane.cancel({ env: 'test', service: 'infra.machine', id: 'pay-1' })
    await s.clock.advance(6_000)
    expect(s.ips('pay-1')).toEqual(['10.0.0.2'])
  })

  test('follows once the schema allows the new value', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    const schema = { properties: { ip: { pattern: '^[^,]*$' } } }
    await s.catalog.types.put('machine', { primaryKey: 'hostname', schema })
    await s.runs('pay-1', '10.2.0.2,10.3.0.3')
    expect(await s.notes()).toEqual([expect.stringContaining('the node has not written')])
    await s.runs('pay-1', '10.0.0.2')
    expect(s.ips('pay-1')).toEqual(['10.0.0.2'])
  })

  test('stays while the node is isolated, or if presence is disabled', async () => {
    const [isolated, disabled] = [await setUpAgents(), await setUpAgents({ presence: false })]
    for (const s of [isolated, disabled]) {
      await s.runs('pay-1', '10.0.0.1')
      isolated.hearing.is = false
      await s.runs('pay-1', '10.0.0.2')
      expect(s.ips('pay-1')).toEqual(['10.0.0.1'])
    }
  })

  test('leaves no key after its machine is removed', async () => {
    const s = await setUpAgents()
    await s.runs('pay-1', '10.0.0.1')
    await s.runs('pay-2', '10.0.0.2')
    s.cancel('pay-1')
    await s.catalog.machines.remove('pay-1')
    await s.clock.advance(6_000)
    expect(await s.agentKeys()).toEqual(['a/pay-2'])
  })
})

describe('an ip that a user has set', () => {
  test('stays, even if the agent has reported it and the row has moved', async () => {
    const s = await setUpAgents()
    await s.add('a', { ...PAY, ip: '10.0.0.1' })
    await s.runs('pay-1', '10.0.0.1')
    expect(await s.notes()).toEqual([])
    await s.catalog.resources.move({ type: 'machine', ids: [s.idOf('pay-1')], from: 'a', to: 'b' })
    expect(s.catalog.machines.namesSetAt('10.0.0.1')).toEqual(['pay-1'])
    await s.runs('pay-1', '10.0.0.2')
    expect([s.ips('pay-1'), s.origins('pay-1')]).toEqual([['10.0.0.1'], [false]])
    expect(await s.notes()).toEqual([
      `The machine "pay-1" in "b" has the ip 10.0.0.1, but its agent reports 10.0.0.2; if the agent is right, run "rollcall resource set machine ${s.idOf('pay-1')} ip=10.0.0.2".`,
    ])
  })

  test("follows again after the user has set the agent's value", async () => {
    const s = await setUpAgents()
    await s.add('a', { ...PAY, ip: '10.0.0.9' })
    await s.runs('pay-1', '10.0.0.1')
    await s.catalog.resources.merge({ type: 'machine', id: s.idOf('pay-1') }, { ip: '10.0.0.1' })
    await s.runs('pay-1', '10.0.0.2')
    expect(s.ips('pay-1')).toEqual(['10.0.0.2'])
  })

  test("does not stop the row in another team's leaf from following", async () => {
    const s = await setUpAgents({}, { hasPrincipals: true })
    await s.runs('pay-1', '10.0.0.1')
    await s.add('a', { ...PAY, ip: '192.0.2.1' })
    await s.runs('pay-1', '10.0.0.2')
    expect(s.ips('pay-1').sort()).toEqual(['10.0.0.2', '192.0.2.1'])
  })

  test.each(['10.0.0.2', '10.0.0.2/24, 192.0.2.1', 'pay.example.org'])(
    'is no risk if it is %s, and the agent has 10.0.0.1 and 10.0.0.2',
    async (ip) => {
      const s = await setUpAgents()
      await s.add('a', { ...PAY, ip })
      await s.runs('pay-1', '10.0.0.1,10.0.0.2')
      expect([s.ips('pay-1'), await s.notes()]).toEqual([[ip], []])
    },
  )
})

describe('an ip from an earlier release', () => {
  test('follows once the agent has reported it, which does not change the row', async () => {
    const s = await setUpAgents()
    await s.addAsEarlierRelease({ ...PAY, ip: '10.0.0.1', status: 'online' })
    const before = s.catalog.machines.find('pay-1')
    await s.runs('pay-1', '10.0.0.2')
    expect(s.origins('pay-1')).toEqual([false])
    await s.runs('pay-1', '10.0.0.1')
    expect([s.catalog.machines.find('pay-1'), s.origins('pay-1')]).toEqual([before, [true]])
    await s.runs('pay-1', '10.0.0.3')
    expect(s.ips('pay-1')).toEqual(['10.0.0.3'])
  })

  test('loses the addresses of bridges', async () => {
    const s = await setUpAgents()
    await s.addAsEarlierRelease({ ...PAY, ip: '10.0.0.1,172.17.0.1' })
    const metadata = { 'rollcall.bridges': '172.17.0.1/16,172.18.0.1/16' }
    await s.runs('pay-1', '10.0.0.1,172.17.0.1,172.18.0.1', { metadata })
    expect([s.ips('pay-1'), s.origins('pay-1')]).toEqual([['10.0.0.1'], [true]])
  })
})

test('a row without an ip gets none', async () => {
  const s = await setUpAgents()
  await s.add('a', PAY)
  await s.runs('pay-1', '10.0.0.1')
  expect([s.rows('pay-1'), await s.notes()]).toEqual([[{ ...PAY, status: 'online' }], []])
})

test("the ip of lodastack's agent changes only with its reports", async () => {
  const s = await setUpAgents()
  await s.addAsEarlierRelease({ ...PAY, ip: '10.0.0.1' })
  for (const ip of ['10.0.0.1', '10.0.0.2']) await s.runs('pay-1', '', { metadata: { ip } })
  expect([s.ips('pay-1'), await s.agentKeys()]).toEqual([['10.0.0.1'], []])
})

test('the log has each new address, and a lasting failure once', async () => {
  const s = await setUpAgents()
  await s.runs('pay-1', '10.0.0.1')
  const schema = { properties: { ip: { pattern: '^[^,]*$' } } }
  await s.catalog.types.put('machine', { primaryKey: 'hostname', schema })
  s.logged.length = 0

  for (const addresses of ['10.2.0.2,10.3.0.3', '10.0.0.4', '10.5.0.5,10.6.0.6']) {
    await s.runs('pay-1', addresses)
    await s.clock.advance(15_000)
  }

  const failure = { code: 'schema_violation', message: expect.stringContaining('failed to write') }
  const change = { machine: 'pay-1', ip: '10.0.0.4', message: expect.stringContaining('updated') }
  expect(s.logged).toMatchObject([failure, change, failure])
})

test('a pass ends at a catalog that refuses writes, and a later one writes all addresses', async () => {
  const s = await setUpAgents()
  const numbers = Array.from({ length: 3 * AT_ONCE }, (_, at) => at + 1)
  for (const n of numbers) s.report(`m${n}`, `10.0.0.${n}`)
  await s.clock.advance(7_000)
  s.engine.breakWrites('The disk is full.')
  const commit = vi.spyOn(s.engine, 'commit')

  for (const n of numbers) s.report(`m${n}`, `10.0.1.${n}`)
  await s.clock.advance(1_000)
  expect(commit.mock.calls.length).toBeLessThanOrEqual(AT_ONCE)

  s.engine.mend()
  await s.clock.advance(7_000)
  expect(numbers.flatMap((n) => s.ips(`m${n}`))).toEqual(numbers.map((n) => `10.0.1.${n}`))
})
