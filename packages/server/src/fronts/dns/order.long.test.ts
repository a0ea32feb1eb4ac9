import { expect, test } from 'vitest'
import { linkSites, type Site } from '../../testing/instances/linked-sites.ts'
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
