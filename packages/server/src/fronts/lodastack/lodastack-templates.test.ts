import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { dataOf, setUpLodastack, type Fields } from './testing/calls.ts'

interface Templates {
  readonly ns: string
  readonly type: string
  readonly resourcelist: readonly Fields[]
}

const ALARMS = readTemplates('alarms')

test('the templates from docs/reference are copied to each new leaf', async () => {
  await using s = await setUpLodastack()
  dataOf(await s.json('POST /resource', ALARMS))
  await s.grow(['p.loda', 1], ['web.p.loda', 0])
  const alarms = await s.list('web.p.loda', 'alarm')
  expect(byName(alarms)).toMatchObject(byName(ALARMS.resourcelist))
  for (const alarm of alarms) {
    expect(alarm).toMatchObject({ db: 'collect.web.p.loda', groups: 'loda.p.web-op' })
    expect(alarm).toMatchObject({ enable: 'true', rp: 'loda' })
    // The copy has all required fields, so it can be written back.
    dataOf(
      await s.json('POST /resource', { ns: 'web.p.loda', type: 'alarm', resourcelist: [alarm] }),
    )
  }
})

function readTemplates(what: string): Templates {
  const url = new URL(`../../../../../docs/reference/lodastack-${what}.json`, import.meta.url)
  return JSON.parse(readFileSync(url, 'utf8')) as Templates
}

function byName(rows: readonly Fields[]): readonly Fields[] {
  return rows.toSorted((one, other) => ((one['name'] ?? '') < (other['name'] ?? '') ? -1 : 1))
}
