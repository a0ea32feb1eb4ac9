import { expect, test } from 'vitest'
import { linkSites, type Site } from '../../testing/linked-sites.ts'
import { dataOf } from './testing/set-up.ts'

const BOTH = ['east', 'west'] as const
const FAR = '10.0.1.1'
const DOWN = { status: 'down' } as const

const prioritiesAt = ({ dns }: Site) => dns.look('db.service.rollcall', 'SRV').match(/\d(?= 256)/g)

test('shuffles within a site, and puts the own site first until most of it has failed', async () => {
  await using t = await linkSites(BOTH)
  t.west.put(FAR)
  for (const n of [1, 2, 3]) t.east.put(`10.0.0.${n}`)
  const orders = Array.from({ length: 60 }, () =>
    t.east.dns.ask('db.service.rollcall').answers.map(dataOf),
  )
  expect(new Set(orders.map((order) => order[3]))).toEqual(new Set([FAR]))
  expect(new Set(orders.map(String)).size).toBe(6)
  expect(prioritiesAt(t.east)).toEqual(['1', '1', '1', '2'])
  for (const n of [1, 2]) t.east.put(`10.0.0.${n}`, DOWN)
  expect(prioritiesAt(t.east)).toEqual(['1', '1'])
})

test('pods that declare an availability zone have the priority of the machines at their site', async () => {
  await using t = await linkSites(BOTH)
  t.west.put(FAR, {}, { zone: 'east' })
  t.east.put('10.0.0.1')
  t.east.put('10.0.0.2', {}, { zone: 'east-1a' })
  expect(prioritiesAt(t.east)).toEqual(['1', '1', '2'])
})

test('standby instances with the weight 0 are no sign that a site is failing', async () => {
  await using t = await linkSites(BOTH)
  t.west.put(FAR)
  t.east.put('10.0.0.1')
  for (const n of [2, 3]) t.east.put(`10.0.0.${n}`, { weight: 0 })
  expect(prioritiesAt(t.east)).toEqual(['1', '2'])
})

test('answers a new subset of a large service each time, the nearest instances first', async () => {
  await using t = await linkSites(BOTH)
  t.west.put(FAR)
  for (let n = 1; n <= 120; n += 1)
    t.east.register({ service: 'db', id: `i${n}` }, { addresses: [`http://10.0.0.${n}:80`] })
  for (const type of ['A', 'SRV'] as const) {
    const responses = Array.from({ length: 10 }, () =>
      t.east.dns.ask('db.service.rollcall', type, { transport: 'tcp' }),
    )
    const subsets = responses.map(({ answers }) => new Set(answers.map(dataOf)))
    expect(new Set(subsets.map(({ size }) => size))).toEqual(new Set([100]))
    expect(responses.some(({ flag_tc: isTruncated }) => isTruncated)).toBe(false)
    expect(new Set(subsets.flatMap((subset) => [...subset])).size).toBe(120)
  }
})

test('draws a subset of SRV records from all sites when most of the nearest have failed', async () => {
  await using t = await linkSites(BOTH, { answersMax: 1 })
  t.west.put(FAR)
  t.east.put('10.0.0.1')
  const drawn = () =>
    new Set(Array.from({ length: 20 }, () => t.east.dns.look('_db._tcp.rollcall', 'SRV')))
  expect(drawn().size).toBe(1)
  for (const n of [2, 3]) t.east.put(`10.0.0.${n}`, DOWN)
  expect(drawn().size).toBe(2)
})
