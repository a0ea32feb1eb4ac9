import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { shownAlarm } from './alarms.ts'
import { added, updating } from './completed.ts'
import { setUpLodastack, type Fields } from '../testing/calls.ts'

const ALARM_TYPE: Fields = {
  name: 'idle',
  measurement: 'cpu.idle',
  period: '1m',
  every: '1m',
  trigger: 'threshold',
  expression: '<',
  value: '10',
  level: '2',
  alert: 'mail',
  func: 'mean',
  groups: 'loda.p-dev',
}
const DEFAULTS = { blockstep: '5', maxblocktime: '60', rp: 'loda', enable: 'true' }
const { value: _value, expression: _expression, ...BARE } = ALARM_TYPE

const asAlarm = (given: Fields) => added({ type: 'alarm' }, given)
const asAlarmTemplate = (given: Fields) => added({ type: 'alarm', template: true }, given)
const asAlarmUpdate = (update: Fields) => updating({ type: 'alarm' }, update, ALARM_TYPE)

async function setUpTree() {
  const s = await setUpLodastack()
  await s.grow(['p.loda', 1], ['a.p.loda', 0], ['b.p.loda', 0])
  const only = async (ns: string) => {
    const rows = await s.list(ns, 'alarm')
    expect(rows).toHaveLength(1)
    return rows[0] ?? {}
  }
  return { ...s, only }
}

describe('a written alarm', () => {
  test('gets the defaults', () => {
    expect(asAlarm(ALARM_TYPE)).toEqual({ ...ALARM_TYPE, ...DEFAULTS })
    const chosen = { ...ALARM_TYPE, blockstep: '10', maxblocktime: '', enable: 'false', rp: 'x' }
    expect(asAlarm(chosen)).toEqual({ ...chosen, maxblocktime: '60' })
    const deadman = { ...BARE, trigger: 'deadman' }
    expect(asAlarm(deadman)).toEqual({ ...deadman, ...DEFAULTS })
  })

  test.each(Object.keys(ALARM_TYPE))('is rejected without %s', (field) => {
    const { [field]: _without, ...rest } = ALARM_TYPE
    const refusal = expect.objectContaining({ code: 'invalid_argument', details: { field } })
    expect(() => asAlarm(rest)).toThrow(refusal)
    expect(() => asAlarm({ ...ALARM_TYPE, [field]: '' })).toThrow(refusal)
  })

  test.each(['never', 'Threshold'])('is rejected with the trigger %s', (trigger) => {
    const refusal = expect.objectContaining({ details: { field: 'trigger' } })
    expect(() => asAlarm({ ...ALARM_TYPE, trigger })).toThrow(refusal)
    expect(() => asAlarmUpdate({ trigger })).toThrow(refusal)
  })

  test('cannot lose a required field by an update', () => {
    expect(asAlarmUpdate({ enable: 'false', where: '' })).toEqual({ enable: 'false', where: '' })
    expect(() => asAlarmUpdate({ groups: '' })).toThrow('groups is missing')
  })

  test('loses the computed fields', () => {
    const computed = { db: 'collect.x', version: 'x__y', md5: '0' }
    expect(asAlarm({ ...ALARM_TYPE, ...computed })).toEqual(asAlarm(ALARM_TYPE))
    expect(asAlarmUpdate({ value: '5', ...computed })).toEqual({ value: '5' })
    expect(asAlarmTemplate({ ...ALARM_TYPE, ...computed })).toEqual(asAlarmTemplate(ALARM_TYPE))
  })
})

describe('a version', () => {
  const shown = (properties: Fields, ns = 'a.p.loda') => shownAlarm({ _id: 'i', ...properties }, ns)

  test('contains the namespace and the measurement', () => {
    const { db, version, md5 } = shown(ALARM_TYPE)
    expect(db).toBe('collect.a.p.loda')
    expect(md5).toMatch(/^[0-9a-f]{32}$/)
    expect(version).toBe(`a.p.loda__cpu.idle__i__${md5}`)
  })

  test('is the same for equal alarms, and different for others', () => {
    const alarms = fc.dictionary(fc.constantFrom(...Object.keys(ALARM_TYPE)), fc.string())
    fc.assert(
      fc.property(alarms, alarms, fc.constantFrom('a.p.loda', 'b.p.loda'), (one, other, ns) => {
        const reversed = Object.fromEntries(Object.entries(one).reverse())
        expect(shown(reversed)).toEqual(shown(one))
        const isSame = shown(one, ns)['version'] === shown(other)['version']
        const [known, besides] = [{ ...shown(one, ns) }, { ...shown(other) }]
        for (const alarm of [known, besides]) for (const of of ['version', 'md5']) delete alarm[of]
        expect(isSame).toBe(JSON.stringify(sorted(known)) === JSON.stringify(sorted(besides)))
      }),
    )
  })

  test('changes with the alarm, its namespace and the name of that', async () => {
    await using s = await setUpTree()
    const id = await s.add('a.p.loda', 'alarm', ALARM_TYPE)
    const seen = new Set<string | undefined>()
    const next = async (ns: string) => {
      const alarm = await s.only(ns)
      expect(seen.has(alarm['version'])).toBe(false)
      seen.add(alarm['version'])
      return alarm
    }
    expect(await next('a.p.loda')).toMatchObject({ _id: id, ...ALARM_TYPE, ...DEFAULTS })
    const update = { enable: 'false', version: 'old' }
    await s.json('PUT /resource', { ns: 'a.p.loda', type: 'alarm', resourceid: id, update })
    expect(await next('a.p.loda')).toMatchObject({ enable: 'false' })
    const many = [{ ns: 'a.p.loda', type: 'alarm', resourceid: id, update: { value: '5' } }]
    expect(await s.json('PUT /resource/list', many)).toMatchObject({ status: 200 })
    expect(await next('a.p.loda')).toMatchObject({ value: '5' })
    const move = { from: 'a.p.loda', to: 'b.p.loda', type: 'alarm', resourceid: id }
    await s.form('PUT /resource/move', move)
    expect(await next('b.p.loda')).toMatchObject({ db: 'collect.b.p.loda' })
    await s.form('PUT /ns', { ns: 'p.loda', name: 'shop' })
    const { version } = await next('b.shop.loda')
    const found = await s.search({ ns: 'loda', type: 'alarm', k: 'name', v: 'idle' })
    expect(found).toMatchObject({ 'b.shop.loda': [{ version, db: 'collect.b.shop.loda' }] })
    const { data } = await s.query('GET /alarm/resource', { ns: 'loda', type: 'alarm' })
    expect(data).toMatchObject([{ version }])
  })
})

test('writing back the alarms that were read changes nothing', async () => {
  await using s = await setUpTree()
  await s.add('a.p.loda', 'alarm', ALARM_TYPE)
  const before = await s.list('a.p.loda', 'alarm')
  const set = { ns: 'a.p.loda', type: 'alarm', resourcelist: before }
  expect(await s.json('POST /resource', set)).toMatchObject({ status: 200 })
  expect(await s.list('a.p.loda', 'alarm')).toEqual(before)
  const refused = await s.json('POST /resource', { ...set, resourcelist: [{ name: 'x' }] })
  expect(refused).toMatchObject({ status: 400, msg: expect.stringContaining('measurement') })
})

test('a copy of a template notifies the operators of its namespace', async () => {
  await using s = await setUpTree()
  const set = { ns: 'p.loda', type: '_template_alarm', resourcelist: [ALARM_TYPE] }
  expect(await s.json('POST /resource', set)).toMatchObject({ status: 200 })
  const [template = {}] = await s.list('p.loda', '_template_alarm')
  expect(template).toEqual({ ...ALARM_TYPE, ...DEFAULTS, _id: template['_id'], groups: '' })
  const one = { ns: 'p.loda', type: '_template_alarm', resourceid: template['_id'] }
  const update = { groups: 'loda.p-dev', value: '20' }
  expect(await s.json('PUT /resource', { ...one, update })).toMatchObject({ status: 200 })
  expect(await s.list('p.loda', '_template_alarm')).toEqual([{ ...template, value: '20' }])
  await s.grow(['c.p.loda', 0])
  const copy = await s.only('c.p.loda')
  expect(copy).toMatchObject({ db: 'collect.c.p.loda', groups: 'loda.p.c-op' })
  expect(copy['version']).toContain(`__${copy['_id']}__`)
})

function sorted(alarm: Fields): unknown {
  return Object.entries(alarm).sort(([a], [b]) => (a < b ? -1 : 1))
}

test('rejects an update that clears a required field', async () => {
  await using s = await setUpTree()
  const resourceid = await s.add('a.p.loda', 'alarm', ALARM_TYPE)
  const before = await s.list('a.p.loda', 'alarm')
  const one = { ns: 'a.p.loda', type: 'alarm', resourceid }
  for (const update of [{ groups: '' }, { trigger: 'never' }, { version: 'old' }]) {
    expect(await s.json('PUT /resource', { ...one, update })).toMatchObject({ status: 400 })
    expect(await s.json('PUT /resource/list', [{ ...one, update }])).toMatchObject({ status: 400 })
  }
  expect(await s.list('a.p.loda', 'alarm')).toEqual(before)
})
