import { expect, test } from 'vitest'
import { dataOf, setUpLodastack } from './testing/calls.ts'

const OLD = { newhostname: 'web-1', sn: 'OLD', newiplist: ['10.0.0.1'] }
const SPARE = { newhostname: 'spare', sn: 'NEW', newiplist: ['10.0.0.2'] }
const RENAME = { ...SPARE, oldhostname: 'spare', newhostname: 'web-1', update: true }
const NEW = { hostname: 'web-1', sn: 'NEW', ip: '10.0.0.2' }
const ABSENT_MS = 31 * 60_000

async function setUpTwo() {
  const s = await setUpLodastack()
  await s.grow(['web.loda', 0, '^web-'], ['all.loda', 0, '.'])
  const report = async (body: object) => (await s.json('POST /agent/report', body)).status
  expect([await report(OLD), await report(SPARE)]).toEqual([200, 200])
  return { ...s, report }
}

test('a machine gets the name of a removed one at once', async () => {
  await using s = await setUpTwo()
  expect(await s.report(RENAME)).toBe(409)
  dataOf(await s.json('DELETE /resource/list', [{ type: 'machine', resourceid: 'web-1' }]))
  expect(await s.report(RENAME)).toBe(200)
  expect(await s.list('loda', 'machine')).toMatchObject([NEW])
})

test('a machine gets the name and the namespaces of an absent one', async () => {
  await using s = await setUpTwo()
  s.t.run(ABSENT_MS)
  expect([await s.report(RENAME), await s.report(RENAME)]).toEqual([200, 200])
  for (const ns of ['web.loda', 'all.loda'])
    expect(await s.list(ns, 'machine')).toMatchObject([NEW])
})

test('a new installation under a used name replaces the old facts once that machine is absent', async () => {
  await using s = await setUpTwo()
  const installed = { ...SPARE, newhostname: 'web-1' }
  expect([await s.report(installed), await s.report(OLD)]).toEqual([200, 200])
  expect(await s.list('web.loda', 'machine')).toMatchObject([{ sn: 'OLD', ip: '10.0.0.1' }])
  s.t.run(ABSENT_MS)
  expect(await s.report(installed)).toBe(200)
  expect(await s.list('web.loda', 'machine')).toMatchObject([NEW])
})

test('alarm-adapter does not bring back a removed switch', async () => {
  await using s = await setUpLodastack()
  const report = {
    oldhostname: 'sw-1',
    newhostname: 'sw-1',
    newiplist: ['10.0.0.9'],
    agenttype: 'alarm-adapter',
  }
  dataOf(await s.json('POST /agent/report', report))
  expect(await s.list('loda', 'machine')).toEqual([])
})

test('a report that is too large renames nothing', async () => {
  await using s = await setUpTwo()
  const before = await s.list('loda', 'machine')
  expect(await s.report({ ...RENAME, newhostname: 'other', version: 'v'.repeat(50_000) })).toBe(413)
  expect(await s.list('loda', 'machine')).toEqual(before)
})
