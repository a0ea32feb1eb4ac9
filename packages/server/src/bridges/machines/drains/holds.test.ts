import { describe, expect, test } from 'vitest'
import { setUpSite } from '../testing/site.ts'
import { markOf } from './holds.ts'
import { HOUR_MS, setUpTeams } from './testing/set-up.ts'

test('a hold is undone once its own record is gone, whatever else the machine has', async () => {
  await using s = await setUpTeams()
  const { holds } = s.machines
  await s.hold('pay')
  const [first = expect.unreachable()] = holds.records.all()
  s.both('a')
  await s.hold('hr')
  expect([holds.isUndone(markOf(first)), holds.undone()]).toEqual([false, []])

  await s.undo('pay')
  s.pass(1)
  await s.hold('pay')

  expect([holds.isUndone(markOf(first)), holds.undone()]).toEqual([true, [first]])
  expect(holds.isUndone(markOf({ ...first, sinceMs: HOUR_MS }))).toBe(false)
})

describe('a held machine that returns under another name', () => {
  const [IP, HOLD] = ['10.0.0.1', { holdMs: HOUR_MS }]

  async function renamed(from: string, to: string, ip = IP) {
    const s = await setUpSite({ [from]: { ips: [IP] } })
    await s.drain(from, HOLD)
    s.stopAgent(from)
    s.startAgent(to, { ips: [ip] })
    return s
  }

  test.for([
    ['a', 'a.example.org', IP, true],
    ['a.example.org', 'a', IP, true],
    ['a.example.org', 'a.staging.example.org', IP, false],
    ['a', 'a.example.org', '10.0.0.2', false],
    ['a', 'b', IP, false],
  ] as const)('%s as %s at %s is held: %s', async ([from, to, ip, isHeld]) => {
    await using s = await renamed(from, to, ip)
    s.register({ id: 'named', host: to, hostname: to })
    s.register({ id: 'nameless', host: ip })
    await s.review()

    expect([s.getsTraffic('named'), s.getsTraffic('nameless')]).toEqual([!isHeld, !isHeld])
    expect((await s.machines.survey(to)).drains).toHaveLength(Number(isHeld))
  })

  test('gets its earlier instances drained, and can be drained and undone by either name', async () => {
    for (const name of ['a', 'a.example.org']) {
      await using s = await setUpSite({ a: { ips: [IP] } })
      await s.drain('a', HOLD)
      s.stopAgent('a')
      s.register({ host: 'a.example.org', hostname: 'a.example.org' })
      s.register({ id: 'old', host: 'a', hostname: 'a' })
      await s.review()
      s.startAgent('a.example.org', { ips: [IP] })
      await s.review()
      expect(s.getsTraffic()).toBe(false)

      expect((await s.drain(name, HOLD)).counts.uncertain).toBe(0)
      await s.undrain(name)
      await s.review()
      const left = [...s.machines.holds.records.all()]
      expect([name, s.getsTraffic(), s.getsTraffic('old'), left]).toEqual([name, true, true, []])
    }
  })

  test('stays held during a later reboot', async () => {
    await using s = await renamed('a', 'a.example.org')
    await s.catalog.catalog.machines.register('a', { ip: IP })
    await s.catalog.catalog.machines.register('a.example.org', { ip: IP })
    s.stopAgent('a.example.org')

    s.register({ host: IP, hostname: 'a.example.org' })

    expect(s.getsTraffic()).toBe(false)
  })

  test('is another machine while the agent with the old name runs', async () => {
    await using s = await renamed('a', 'a.example.org')
    s.startAgent('a', { ips: ['10.0.0.2'] })

    s.register({ host: IP, hostname: 'a.example.org' })

    expect(s.getsTraffic()).toBe(true)
  })
})
