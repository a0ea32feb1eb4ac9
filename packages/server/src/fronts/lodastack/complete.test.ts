import { expect, test } from 'vitest'
import { dataOf, setUpLodastack } from './testing/calls.ts'

const DEADMAN = {
  name: 'silent',
  measurement: 'agent.alive',
  period: '1m',
  every: '1m',
  trigger: 'deadman',
  level: '2',
  alert: 'mail',
  func: 'mean',
}

test.each([
  ['collect', { name: 'cpu' }],
  ['collect', { name: 'PORT.web.80', measurement_type: 'PORT' }],
  ['collect', { name: 'cpu', measurement_type: 'CPU', interval: '1m' }],
  ['alarm', { ...DEADMAN, groups: 'g', trigger: 'threshold' }],
])('no route creates an incomplete %s: %o', async (type, resource) => {
  await using s = await setUpLodastack()
  await s.grow(['a.loda', 0])
  const { resources } = s.t.catalog.catalog
  await resources.add({ type, ns: '', template: true }, { properties: resource })
  await resources.add({ type, ns: 'a' }, { id: 'r', properties: resource })
  const { revision } = s.t.catalog.catalog.status()
  const other = { ...resource, name: `${resource.name}2` }
  const answers = [
    await s.form('POST /ns', { ns: 'loda', name: 'b', type: '0' }),
    await s.form('PUT /resource/copy', { from: 'a.loda', to: 'pool.loda', type, resourceid: 'r' }),
  ]
  for (const place of [
    { ns: 'pool.loda', type },
    { ns: 'loda', type: `_template_${type}` },
  ]) {
    answers.push(await s.json('POST /resource/add', { ...place, resource: other }))
    answers.push(await s.json('POST /resource', { ...place, resourcelist: [other] }))
  }
  expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 400))
  expect(s.t.catalog.catalog.status().revision).toBe(revision)
  // A stored one can still be changed, and written back.
  const place = { ns: 'loda', type: `_template_${type}` }
  const resourcelist = await s.list(place.ns, place.type)
  dataOf(await s.json('POST /resource', { ...place, resourcelist }))
  dataOf(
    await s.json('PUT /resource', {
      ns: 'a.loda',
      type,
      resourceid: 'r',
      update: { comment: 'c' },
    }),
  )
})

test('copies get the defaults and names that their originals lack', async () => {
  await using s = await setUpLodastack()
  const { resources } = s.t.catalog.catalog
  await resources.add({ type: 'alarm', ns: '', template: true }, { properties: DEADMAN })
  await resources.add(
    { type: 'alarm', ns: 'pool' },
    { id: 'r', properties: { ...DEADMAN, name: 'x' } },
  )
  await s.add('loda', '_template_collect', { name: 'nginx', measurement_type: 'PROC' })
  await s.grow(['a.loda', 0])
  dataOf(
    await s.form('PUT /resource/copy', {
      from: 'pool.loda',
      to: 'a.loda',
      type: 'alarm',
      resourceid: 'r',
    }),
  )
  const complete = { enable: 'true', rp: 'loda', groups: 'loda.a-op' }
  expect(await s.list('a.loda', 'alarm')).toMatchObject([complete, complete])
  expect(await s.list('a.loda', 'collect')).toMatchObject([{ name: 'PROC.nginx' }])
})

test('an update cannot make an alarm or a collect incomplete', async () => {
  await using s = await setUpLodastack()
  for (const [type, resource, update] of [
    ['alarm', { ...DEADMAN, groups: 'g' }, { trigger: 'threshold' }],
    ['collect', { name: 'cpu', measurement_type: 'CPU' }, { measurement_type: '' }],
  ] as const) {
    const one = {
      ns: 'pool.loda',
      type,
      resourceid: await s.add('pool.loda', type, resource),
      update,
    }
    expect((await s.json('PUT /resource', one)).status).toBe(400)
    expect((await s.json('PUT /resource/list', [one])).status).toBe(400)
  }
})
