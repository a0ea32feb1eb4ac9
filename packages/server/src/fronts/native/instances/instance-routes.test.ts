import { describe, expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

const A = '/services/web/instances/a'
const ADDRESSES = ['http://10.0.0.1:80']
const NOW = 1_700_000_000_000
const SESSION = 1_690_000_000_000

describe('PUT an instance', () => {
  test('returns 201 with the complete instance, including defaults', async () => {
    await using t = await setUpApp()
    const answer = await t.api(`PUT ${A}`, { body: { addresses: ADDRESSES } })
    expect(answer.status).toBe(201)
    expect(answer.headers['content-type']).toMatch(/^application\/json/)
    expect(answer.body).toEqual({
      service: 'web',
      env: 'default',
      protocol: 'native',
      zone: 'z1',
      id: 'a',
      hostname: '',
      addresses: ADDRESSES,
      version: '',
      weight: 1,
      tags: [],
      metadata: {},
      status: 'up',
      ttlMs: 90_000,
      registeredAt: NOW,
      upSince: NOW,
      home: 'n1',
      contentVersion: expect.any(Number),
      revision: 1,
    })
  })

  test('stores all fields', async () => {
    await using t = await setUpApp()
    const facts = {
      addresses: ['http://[2001:db8::1]:8080/base', 'grpc+tls://h-1.example:65535'],
      hostname: 'h-1',
      version: '1.2.3',
      weight: 0,
      tags: ['blue', 'été'],
      metadata: { a: '1', '': 'empty key' },
      status: 'starting',
      statusReason: 'loads its cache',
      ttlMs: 9_000,
    }
    const query = '?env=prod&zone=eu/1'
    const put = await t.api(`PUT ${A}${query}`, { body: { ...facts, session: SESSION } })
    expect(put.body).toMatchObject({ ...facts, env: 'prod', zone: 'eu/1', upSince: 0 })
    const got = await t.api(`GET ${A}${query}`)
    const registeredBy = { address: '127.0.0.1' }
    expect(got.body).toEqual({ ...put.body, registeredBy, lastRenewedAt: NOW })
  })

  test('omits the reason of the client while an operator overrides the status', async () => {
    await using t = await setUpApp()
    await t.api(`PUT ${A}`, { body: { addresses: [], status: 'down', statusReason: 'no disk' } })
    const overridden = await t.api(`PATCH ${A}`, { body: { statusOverride: 'up' } })
    expect(overridden.body).not.toHaveProperty('statusReason')
    const lifted = await t.api(`PATCH ${A}`, { body: { statusOverride: null } })
    expect(lifted.body).toMatchObject({ status: 'down', statusReason: 'no disk' })
  })

  test('returns 200 for a known instance, with a new content version only for new content', async () => {
    await using t = await setUpApp()
    const body = { addresses: ADDRESSES, session: SESSION }
    const first = await t.api(`PUT ${A}`, { body })
    const again = await t.api(`PUT ${A}`, { body })
    expect([again.status, again.body]).toEqual([200, first.body])
    const changed = await t.api(`PUT ${A}`, { body: { ...body, weight: 2 } })
    expect(changed.status).toBe(200)
    expect(changed.body).toMatchObject({ weight: 2, revision: 2, registeredAt: NOW })
    expect(changed.body['contentVersion']).toBeGreaterThan(Number(first.body['contentVersion']))
  })

  test('accepts percent-encoded names of the full length', async () => {
    await using t = await setUpApp()
    const service = `${'a/'.repeat(63)}bc`
    const id = 'h:'.repeat(64)
    const path = `/services/${encodeURIComponent(service)}/instances/${encodeURIComponent(id)}`
    const answer = await t.api(`PUT ${path}?env=${'e'.repeat(128)}&zone=${'z'.repeat(128)}`, {
      body: { addresses: [] },
    })
    expect([answer.status, answer.body]).toMatchObject([201, { service, id }])
  })

  test('accepts values at their limits', async () => {
    await using t = await setUpApp()
    const within: [string, object][] = [
      ['16 addresses', { addresses: Array.from({ length: 16 }, (_, at) => `tcp://h${at}:1`) }],
      ['an address of 512 characters', { addresses: [`tcp://h:80/${'x'.repeat(501)}`] }],
      ['256 tags of 192 characters', { tags: Array.from({ length: 256 }, () => 't'.repeat(192)) }],
      ['a tag of 4,096 characters', { tags: ['t'.repeat(4_096)] }],
      [
        '128 pairs',
        { metadata: Object.fromEntries(Array.from({ length: 128 }, (_, i) => [i, 'v'])) },
      ],
      ['49,152 bytes of metadata', { metadata: { k: 'é'.repeat(24_575), l: '' } }],
      ['a hostname of 255 characters', { hostname: 'h'.repeat(255) }],
      ['a version of 128 characters', { version: 'v'.repeat(128) }],
      ['a weight of a million', { weight: 1_000_000 }],
      ['the shortest ttl', { ttlMs: 9_000 }],
      ['the longest ttl', { ttlMs: 86_400_000 }],
      ['the oldest session', { session: 1_600_000_000_000 }],
      ['a session 23 h ahead', { session: NOW + 23 * 3_600_000 }],
    ]
    for (const [at, [what, facts]] of within.entries()) {
      const body = { addresses: ADDRESSES, ...facts }
      const { status } = await t.api(`PUT /services/web/instances/${at}`, { body })
      expect([what, status]).toEqual([what, 201])
    }
  })

  test('rejects an older process with the session of the newer one, which a higher session overrides', async () => {
    await using t = await setUpApp()
    const put = (session: number) => t.api(`PUT ${A}`, { body: { addresses: ADDRESSES, session } })
    await put(SESSION)
    const refused = await put(SESSION - 1)
    expect([refused.status, refused.body]).toMatchObject([
      409,
      { code: 'superseded', details: { session: SESSION } },
    ])
    expect((await put(SESSION + 1)).status).toBe(200)
  })

  test('rejects a late registration of a process that has cancelled', async () => {
    await using t = await setUpApp()
    const put = () => t.api(`PUT ${A}`, { body: { addresses: ADDRESSES, session: SESSION } })
    await put()
    await t.api(`DELETE ${A}?session=${SESSION}`)
    expect((await put()).body).toMatchObject({ code: 'superseded' })
  })

  test('rejects new instances when the node is full, but accepts known ones', async () => {
    await using t = await setUpApp({ limits: { instancesMax: 1 } })
    t.register()
    const full = await t.api('PUT /services/web/instances/b', { body: { addresses: [] } })
    expect([full.status, full.body]).toMatchObject([
      413,
      { details: { what: 'instances', limit: 1, actual: 2 } },
    ])
    expect((await t.api(`PUT ${A}`, { body: { addresses: [] } })).status).toBe(200)
  })
})

describe('without a zone', () => {
  const calls = [
    { method: 'PUT', path: A, status: 200, body: { addresses: ADDRESSES, weight: 7 } },
    { method: 'POST', path: `${A}/heartbeat`, status: 204, body: undefined },
    { method: 'PATCH', path: A, status: 200, body: { weight: 7 } },
    { method: 'GET', path: A, status: 200, body: undefined },
    { method: 'DELETE', path: A, status: 204, body: undefined },
  ] as const

  test.each(calls)(
    '$method without a zone finds an instance in any single zone',
    async ({ method, path, status, body }) => {
      await using t = await setUpApp()
      t.register({ zone: 'far' })
      const answer = await t.api(`${method} ${path}`, { body })
      expect(answer.status).toBe(status)
      if (status === 200) expect(answer.body).toMatchObject({ zone: 'far' })
      if (method === 'DELETE') expect(t.ids()).toEqual([])
    },
  )

  test.each(calls)(
    '$method without a zone is rejected for an instance in several zones, and works with one',
    async ({ method, path, status, body }) => {
      await using t = await setUpApp()
      t.register({ zone: 'z2' })
      t.register({ zone: 'z1' })
      const refused = await t.api(`${method} ${path}`, { body })
      expect([refused.status, refused.body]).toMatchObject([
        409,
        { code: 'ambiguous_zone', details: { service: 'web', id: 'a', zones: ['z1', 'z2'] } },
      ])
      expect((await t.api(`${method} ${path}?zone=z2`, { body })).status).toBe(status)
    },
  )

  test('PUT of a new instance uses the zone of the node, even if it has ended in another', async () => {
    await using t = await setUpApp()
    t.register({ zone: 'far' })
    t.plane.cancel(t.ref())
    const answer = await t.api(`PUT ${A}`, { body: { addresses: ADDRESSES } })
    expect([answer.status, answer.body]).toMatchObject([201, { zone: 'z1' }])
  })
})

describe('a heartbeat', () => {
  test('extends the deadline and returns the home node', async () => {
    await using t = await setUpApp()
    t.register()
    t.run(60_000)
    const answer = await t.api(`POST ${A}/heartbeat`)
    expect([answer.status, answer.text, answer.headers['x-rollcall-home']]).toEqual([204, '', 'n1'])
    t.run(60_000)
    expect(t.ids()).toEqual(['a'])
    expect((await t.api(`GET ${A}`)).body).toMatchObject({ lastRenewedAt: NOW + 60_000 })
    t.run(60_000)
    expect(t.ids()).toEqual([])
  })

  test('returns 404 if the instance is gone, or the client has newer content or a newer session', async () => {
    await using t = await setUpApp()
    const { instance } = t.register({}, {}, SESSION)
    const version = instance.record.content.contentVersion.at
    const beat = async (query: string) => (await t.api(`POST ${A}/heartbeat${query}`)).status
    expect(await beat(`?session=${SESSION}&content=${version}`)).toBe(204)
    expect(await beat(`?content=0`)).toBe(204)
    expect(await beat(`?session=${SESSION + 1}`)).toBe(404)
    expect(await beat(`?content=${version + 1}`)).toBe(404)
    t.plane.cancel(t.ref())
    expect(await beat('')).toBe(404)
  })

  test('rejects an older process with the session of the newer one', async () => {
    await using t = await setUpApp()
    t.register({}, {}, SESSION)
    const answer = await t.api(`POST ${A}/heartbeat?session=${SESSION - 1}`)
    expect([answer.status, answer.body]).toMatchObject([
      409,
      { code: 'superseded', details: { session: SESSION } },
    ])
  })
})

describe('PATCH an instance', () => {
  const patch = { headers: { 'content-type': 'application/merge-patch+json' } }

  test('sets and removes the override, which is the effective status', async () => {
    await using t = await setUpApp()
    t.register()
    const set = await t.api(`PATCH ${A}`, { body: { statusOverride: 'out_of_service' } })
    expect([set.status, set.body]).toMatchObject([
      200,
      { status: 'out_of_service', statusOverride: 'out_of_service' },
    ])
    t.register({}, { status: 'starting' })
    expect((await t.api(`GET ${A}`)).body).toMatchObject({ status: 'out_of_service' })
    const lifted = await t.api(`PATCH ${A}`, { ...patch, body: { statusOverride: null } })
    expect(lifted.body).toMatchObject({ status: 'starting' })
    expect(lifted.body).not.toHaveProperty('statusOverride')
  })

  test('merges metadata by key; null deletes a key', async () => {
    await using t = await setUpApp()
    t.register({}, { metadata: { keep: '1', change: '1', drop: '1' }, weight: 5 })
    const body = { metadata: { change: '2', drop: null, add: '3', never: null } }
    const answer = await t.api(`PATCH ${A}`, { ...patch, body })
    expect(answer.body).toMatchObject({ weight: 5 })
    expect(answer.body['metadata']).toEqual({ keep: '1', change: '2', add: '3' })
    const emptied = await t.api(`PATCH ${A}`, { body: { metadata: null, weight: null } })
    expect(emptied.body).toMatchObject({ metadata: {}, weight: 1 })
    const reset = async (more: object) =>
      (await t.api(`PATCH ${A}`, { body: { resetWeight: true, ...more } })).body
    expect(await reset({ weight: 2 })).toMatchObject({ code: 'invalid_argument' })
    expect(await reset({ resetWeight: false })).toMatchObject({ weight: 1 })
    expect(await reset({ resetWeight: false, exactWeight: 2.5 })).toMatchObject({
      exactWeight: 2.5,
    })
    expect(await reset({})).toMatchObject({ weight: 5 })
  })

  test('applies limits to the result, not to the patch', async () => {
    await using t = await setUpApp()
    const pairs = (count: number, value: string | null, from = 0) =>
      Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${from + at}`, value]))
    t.register({}, { metadata: pairs(128, 'v') as Record<string, string> })
    const more = await t.api(`PATCH ${A}`, { body: { metadata: pairs(1, 'v', 128) } })
    expect([more.status, more.body]).toMatchObject([
      413,
      { details: { what: 'metadata pairs', limit: 128, actual: 129 } },
    ])
    const none = await t.api(`PATCH ${A}`, { body: { metadata: pairs(129, null) } })
    expect(none.body).toMatchObject({ metadata: {} })
  })

  test('accepts an empty patch', async () => {
    await using t = await setUpApp()
    t.register()
    const answer = await t.api(`PATCH ${A}`, { body: {} })
    expect([answer.status, answer.body]).toMatchObject([200, { revision: 1 }])
  })
})

describe('DELETE an instance', () => {
  test('returns 204 once, then 404', async () => {
    await using t = await setUpApp()
    t.register()
    const first = await t.api(`DELETE ${A}`, { headers: { 'content-type': 'application/json' } })
    expect([first.status, first.text]).toEqual([204, ''])
    const again = await t.api(`DELETE ${A}`)
    expect([again.status, again.body]).toMatchObject([404, { code: 'instance_not_found' }])
    expect((await t.api(`GET ${A}`)).status).toBe(404)
  })

  test('ignores the cancellation of an older process', async () => {
    await using t = await setUpApp()
    t.register({}, {}, SESSION)
    expect((await t.api(`DELETE ${A}?session=${SESSION - 1}`)).status).toBe(204)
    expect(t.ids()).toEqual(['a'])
    expect((await t.api(`DELETE ${A}?session=${SESSION}`)).status).toBe(204)
    expect(t.ids()).toEqual([])
  })

  test('returns 404 if it overtakes the registration, which is then rejected', async () => {
    await using t = await setUpApp()
    expect((await t.api(`DELETE ${A}?session=${SESSION}`)).status).toBe(404)
    const late = await t.api(`PUT ${A}`, { body: { addresses: ADDRESSES, session: SESSION } })
    expect(late.body).toMatchObject({ code: 'superseded', details: { session: SESSION } })
  })
})
