import { expect, test } from 'vitest'
import { openWatch } from '../../testing/index.ts'
import { dataOf, setUpLodastack, type Fields } from './testing/calls.ts'

const SERVICES = ['/agent', '/router', '/alarm', '/event']
const ALARM = {
  name: 'silent',
  measurement: 'agent.alive',
  period: '1m',
  every: '1m',
  trigger: 'deadman',
  level: '2',
  alert: 'mail',
  func: 'mean',
}
const PORT = { name: 'web', measurement_type: 'PORT', port: '80' }

/** A type, an incomplete resource, its faults, and the update that completes it. */
const CASES: readonly (readonly [string, Fields, Fields, Fields])[] = [
  ['alarm', { ...ALARM, level: '' }, { level: 'is missing' }, { level: '1' }],
  [
    'alarm',
    { ...ALARM, trigger: 'relative' },
    { value: 'is missing', expression: 'is missing' },
    { value: '1', expression: '>' },
  ],
  ['collect', { name: 'cpu' }, { measurement_type: 'is missing' }, { measurement_type: 'CPU' }],
  [
    'collect',
    { ...PORT, interval: '1m' },
    { interval: 'must be a number of seconds' },
    { interval: '60' },
  ],
]

async function setUp() {
  const s = await setUpLodastack()
  const addNatively = (type: string, properties: Fields, id = 'r') =>
    s.t.api(`POST /resources/${type}?ns=pool`, { body: { id, properties } })
  const read = async (prefix: string, type: string) =>
    dataOf(await s.query(`GET ${prefix}/resource`, { ns: 'loda', type })) as Fields[]
  return { ...s, addNatively, read }
}

test.each(CASES)('every native read marks an incomplete %s: %o', async (type, properties, why) => {
  await using s = await setUp()
  const { port } = await s.t.listen()
  await using before = await openWatch(port, 'ns=pool')
  await before.next()
  const incomplete = Object.entries(why).map(([property, reason]) => ({ property, reason }))
  const revision: unknown = expect.any(Number)
  const marked = { id: 'r', ns: 'pool', type, properties, revision, incomplete }

  expect((await s.addNatively(type, properties)).body).toEqual(marked)

  expect((await s.t.api(`GET /resources/${type}`)).body['resources']).toEqual([marked])
  expect((await s.t.api(`GET /resources/${type}/r?ns=pool`)).body).toEqual(marked)
  expect((await s.t.api('GET /search?q=r')).body['hits']).toEqual([{ ...marked, matched: ['_id'] }])
  expect((await before.next()).data).toMatchObject({ upserted: [marked] })
  await using after = await openWatch(port, 'ns=pool')
  expect((await after.next()).data).toMatchObject({ resources: [marked] })
})

test.each(CASES)(
  'services receive an incomplete %s only after its repair: %o',
  async (...[type, properties, why, update]) => {
    await using s = await setUp()
    await s.addNatively(type, properties)
    const search = { ns: 'loda', type, k: '_id', v: 'r' }
    for (const prefix of SERVICES) expect(await s.read(prefix, type)).toEqual([])
    expect(dataOf(await s.query('GET /event/resource/search', search))).toEqual({})

    const [row = {}] = await s.read('', type)
    for (const property of Object.keys(why)) expect(row['_incomplete']).toContain(property)
    expect(await s.search(search)).toEqual({ 'pool.loda': [row] })
    const place = { ns: 'pool.loda', type }
    dataOf(await s.json('POST /resource', { ...place, resourcelist: [row] }))
    const stored = async () => (await s.t.api(`GET /resources/${type}/r?ns=pool`)).body
    expect((await stored())['properties']).toEqual(properties)
    // The page sends the whole row back.
    dataOf(await s.json('PUT /resource', { ...place, resourceid: 'r', update: row }))
    const repaired = { ...row, ...update }
    dataOf(await s.json('PUT /resource', { ...place, resourceid: 'r', update: repaired }))

    expect(JSON.stringify(await stored())).not.toContain('incomplete')
    const shown = await s.read('', type)
    expect(shown).toMatchObject([update])
    for (const prefix of SERVICES) expect(await s.read(prefix, type)).toEqual(shown)
  },
)

test.each([
  ['alarm', ALARM, { groups: 'loda.pool-op' }],
  ['collect', PORT, {}],
  ['collect', { name: 'python2.7', measurement_type: 'PROC' }, {}],
])('services receive the same %s from both protocols: %o', async (type, properties, more) => {
  await using s = await setUp()
  const resourcelist = [{ _id: 'r', ...properties, ...more }]
  dataOf(await s.json('POST /resource', { ns: 'pool.loda', type, resourcelist }))
  const expected = await s.read('/alarm', type)
  expect(expected).toHaveLength(1)
  await s.t.api(`DELETE /resources/${type}/r`)

  const { body } = await s.addNatively(type, properties)

  expect(body).toEqual({ id: 'r', ns: 'pool', type, properties, revision: expect.any(Number) })
  expect(await s.read('/alarm', type)).toEqual(expected)
})

test('deletes a native collect by the measurements that agents derive from it', async () => {
  await using s = await setUp()
  await s.addNatively('collect', { name: 'python2.7', measurement_type: 'PROC' })
  await s.addNatively('collect', PORT, 'other')
  const measurements = 'PROC.python2-7.cpu'
  dataOf(await s.query('DELETE /resource/collect', { ns: 'loda', measurements }))
  expect(await s.read('', 'collect')).toHaveLength(2)
  dataOf(await s.query('DELETE /resource/collect', { ns: 'pool.loda', measurements }))
  expect(await s.read('', 'collect')).toMatchObject([{ name: 'PORT.web.80' }])
})

test('the schema of a user decides what is stored, and the fields what is sent', async () => {
  await using s = await setUp()
  const builtIn = (await s.t.api('GET /types/alarm')).body
  expect(builtIn).toMatchObject({ schema: null, revision: 0 })
  expect(builtIn['fields']).toContainEqual(expect.objectContaining({ name: 'rp', default: 'loda' }))
  const schema = { required: ['owner'] }
  const described = await s.t.api('PUT /types/alarm', { body: { schema } })
  expect(described.body).toMatchObject({ schema, fields: builtIn['fields'] })

  expect((await s.addNatively('alarm', ALARM)).body['code']).toBe('schema_violation')
  const { body } = await s.addNatively('alarm', { name: 'door', owner: 'ann' })

  expect(body['incomplete']).toHaveLength(9)
  expect(await s.read('/event', 'alarm')).toEqual([])
})

test('a template and its native copies are stored and marked', async () => {
  await using s = await setUp()
  const body = { properties: { name: 'cpu' } }
  const template = await s.t.api('POST /resources/alarm?ns=&template=1', { body })
  expect(template.body['incomplete']).toHaveLength(9)
  await s.t.api('POST /namespaces', { body: { name: 'a', kind: 'leaf' } })
  expect((await s.t.api('GET /resources/alarm')).body['resources']).toMatchObject([
    { ns: 'a', ...body, incomplete: template.body['incomplete'] },
  ])
  expect(await s.read('/alarm', 'alarm')).toEqual([])
})
