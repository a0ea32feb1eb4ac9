import { gunzipSync } from 'node:zlib'
import type { ServiceList, ServiceView } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { setUpApp, type AppHarness } from '../../../testing/index.ts'

describe('the list of services', () => {
  const names = ({ body }: { body: Readonly<Record<string, unknown>> }) =>
    (body['services'] as { env: string; service: string }[]).map(
      ({ env, service }) => `${env} ${service}`,
    )

  test('counts the instances of each service by zone', async () => {
    await using t = await setUpApp()
    t.register({ id: 'a' })
    t.register({ id: 'b', zone: 'z2' }, { status: 'down' })
    t.register({ id: 'c', zone: 'z2' })
    expect((await t.api('GET /services')).body).toEqual({
      services: [
        {
          service: 'web',
          env: 'default',
          instanceCount: 3,
          upCount: 2,
          zones: { z1: 1, z2: 2 },
          revision: 3,
          protected: null,
        },
      ],
      next: null,
    })
  })

  test.for([
    ['tag=blue', ['api 1/1', 'web 1/2']],
    ['tag=blue&tag=canary', ['web 0/1']],
    ['tag=Blue', []],
    ['tag=blu', []],
    ['version=2', ['web 1/2']],
    ['version=', ['api 1/1', 'db 1/1']],
    ['metadata.team=shop', ['web 2/2']],
    ['metadata.team=shop&tag=blue', ['web 1/1']],
    ['metadata.team=shop&tag=canary', []],
    ['status=down', ['web 0/1']],
    ['zone=z2&prefix=w', ['web 0/1']],
  ] as const)('with %s counts only the instances that a read returns', async ([query, rows]) => {
    await using t = await setUpApp()
    t.register({ service: 'api' }, { tags: ['blue'] })
    t.register({ service: 'db' })
    t.register({ id: 'a' }, { tags: ['blue'], version: '1', metadata: { team: 'shop' } })
    t.register({ id: 'b', zone: 'z2' }, { tags: ['canary', 'blue'], version: '2', status: 'down' })
    t.register({ id: 'c' }, { version: '2', metadata: { team: 'shop' } })
    const { services } = (await t.api(`GET /services?${query}`)).body as ServiceList
    expect(services.map((one) => `${one.service} ${one.upCount}/${one.instanceCount}`)).toEqual(
      rows,
    )
    for (const { service, zones } of services) {
      const read = await t.api(`GET /services/${service}?${query.replace('&prefix=w', '')}`)
      const expected = Object.entries(zones).flatMap(([zone, sum]) => Array<string>(sum).fill(zone))
      expect((read.body as ServiceView).instances.map(({ zone }) => zone)).toEqual(expected)
    }
  })

  test('fills each page with matches, and ends with the last one', async () => {
    await using t = await setUpApp()
    for (let at = 0; at < 9; at += 1) t.register({ service: `s${at}` }, { version: `${at % 3}` })
    const first = await t.api('GET /services?version=0&limit=2')
    const second = await t.api(
      `GET /services?version=0&limit=1&cursor=${String(first.body['next'])}`,
    )
    expect([names(first), names(second)]).toEqual([['default s0', 'default s3'], ['default s6']])
    expect(second.body['next']).toBeNull()
  })

  test('covers the env of the node by default, another one, or all', async () => {
    await using t = await setUpApp()
    for (const [env, service] of [
      ['prod', 'web'],
      ['default', 'web'],
      ['default', 'api'],
      ['a', 'zoo'],
    ] as const) {
      t.register({ env, service })
    }
    expect(names(await t.api('GET /services'))).toEqual(['default api', 'default web'])
    expect(names(await t.api('GET /services?env=prod'))).toEqual(['prod web'])
    expect(names(await t.api('GET /services?env=none'))).toEqual([])
    expect(names(await t.api('GET /services?env=*'))).toEqual([
      'a zoo',
      'default api',
      'default web',
      'prod web',
    ])
  })

  test('continues page by page through all envs, despite changes in between', async () => {
    await using t = await setUpApp()
    for (const env of ['default', 'prod'])
      for (let at = 0; at < 5; at += 1) t.register({ env, service: `s${at}` })
    const seen: string[] = []
    let next: string | null = ''
    for (let page = 0; next !== null && page < 9; page += 1) {
      const cursor = next === '' ? '' : `&cursor=${next}`
      const answer = await t.api(`GET /services?env=*&limit=3${cursor}`)
      seen.push(...names(answer))
      next = answer.body['next'] as string | null
      t.plane.cancel(t.ref({ env: 'default', service: seen.at(-1)?.split(' ')[1] ?? '', id: 'a' }))
      if (page === 0) t.register({ env: 'default', service: 's2b' })
      if (page === 1) break
    }
    expect(seen).toEqual([
      'default s0',
      'default s1',
      'default s2',
      'default s2b',
      'default s3',
      'default s4',
    ])
    const rest = await t.api(`GET /services?env=*&limit=9&cursor=${String(next)}`)
    expect([names(rest).length, rest.body['next']]).toEqual([5, null])
  })

  test('ends with null even if the last page is full', async () => {
    await using t = await setUpApp()
    t.register({ service: 'a' })
    t.register({ service: 'b' })
    expect((await t.api('GET /services?limit=2')).body['next']).toBeNull()
    expect((await t.api('GET /services?limit=1')).body['next']).toEqual(expect.any(String))
  })

  test('has pages of 100, or fewer if the node has a lower limit', async () => {
    await using t = await setUpApp()
    for (let at = 0; at < 101; at += 1) t.register({ service: `s${at}` })
    expect(names(await t.api('GET /services'))).toHaveLength(100)
    expect(names(await t.api('GET /services?limit=1000'))).toHaveLength(101)
    await using small = await setUpApp({ limits: { pageMax: 1 } })
    for (const service of ['a', 'b']) small.register({ service })
    expect(names(await small.api('GET /services'))).toHaveLength(1)
    const over = await small.api('GET /services?limit=2')
    expect([over.status, over.body]).toMatchObject([
      413,
      { details: { what: 'page size', limit: 1, actual: 2 } },
    ])
  })

  test('applies a prefix to all pages', async () => {
    await using t = await setUpApp()
    for (const service of ['ap', 'api', 'api.a', 'api.b', 'apz', 'b']) t.register({ service })
    expect(names(await t.api('GET /services?prefix=api'))).toEqual([
      'default api',
      'default api.a',
      'default api.b',
    ])
    const first = await t.api('GET /services?prefix=api.&limit=1')
    const second = await t.api(
      `GET /services?prefix=api.&limit=1&cursor=${String(first.body['next'])}`,
    )
    expect([names(second), second.body['next']]).toEqual([['default api.b'], null])
    expect(names(await t.api('GET /services?prefix=%20nothing'))).toEqual([])
  })

  test('omits services without visible instances', async () => {
    await using t = await setUpApp()
    t.register()
    t.plane.cancel(t.ref())
    expect(names(await t.api('GET /services'))).toEqual([])
  })
})

describe('one service', () => {
  const ids = (body: Readonly<Record<string, unknown>>) =>
    (body['instances'] as { id: string }[]).map(({ id }) => id)

  test('is returned with all instances, its revision and its token', async () => {
    await using t = await setUpApp()
    t.register({ id: 'a' })
    t.register({ id: 'b', zone: 'z2' })
    const answer = await t.api('GET /services/web')
    const a = await t.api('GET /services/web/instances/a')
    const { lastRenewedAt: _, ...instance } = a.body
    expect(answer.body).toEqual({
      service: 'web',
      env: 'default',
      revision: 2,
      token: answer.headers['x-rollcall-token'],
      protected: null,
      instances: [instance, expect.objectContaining({ id: 'b', zone: 'z2' })],
    })
    expect(answer.headers['etag']).toBe(`W/"${String(answer.body['token'])}"`)
  })

  test('contains only instances that match the filter, by their effective status', async () => {
    await using t = await setUpApp()
    t.register({ id: 'a' }, { tags: ['blue'], version: '1', metadata: { rack: '7', k: 'a=b&c' } })
    t.register({ id: 'b', zone: 'z2' }, { tags: ['blue', 'big'], metadata: { rack: '8' } })
    t.register({ id: 'c' }, { status: 'starting', version: '' })
    t.plane.set(t.ref({ id: 'b' }), { statusOverride: 'down' })
    const seen = async (query: string) =>
      ids((await t.api(`GET /services/web?${query}`)).body).sort()
    expect(await seen('zone=z1')).toEqual(['a', 'c'])
    expect(await seen('zone=unknown')).toEqual([])
    expect(await seen('status=up')).toEqual(['a'])
    expect(await seen('status=down')).toEqual(['b'])
    expect(await seen('tag=blue')).toEqual(['a', 'b'])
    expect(await seen('tag=big&zone=z1')).toEqual([])
    expect(await seen('version=1')).toEqual(['a'])
    expect(await seen('version=')).toEqual(['b', 'c'])
    expect(await seen('metadata.rack=7')).toEqual(['a'])
    expect(await seen(`metadata.k=${encodeURIComponent('a=b&c')}&metadata.rack=7`)).toEqual(['a'])
    expect(await seen('metadata.constructor=x')).toEqual([])
    expect(await seen('')).toEqual(['a', 'b', 'c'])
  })

  test('returns 404 for an unknown service, with other envs and a token to wait with', async () => {
    await using t = await setUpApp()
    t.register({ env: 'prod', zone: 'z2' })
    t.register({ env: 'prod', zone: 'z1' })
    const answer = await t.api('GET /services/web')
    expect([answer.status, answer.body]).toMatchObject([
      404,
      {
        code: 'service_not_found',
        details: {
          token: expect.any(String),
          elsewhere: [{ env: 'prod', zones: ['z1', 'z2'] }],
        },
      },
    ])
    const { token } = answer.body['details'] as { token: string }
    t.register()
    expect((await t.api(`GET /services/web?after=${token}`)).status).toBe(200)
  })

  test('returns 200 and no instances after the last one has ended', async () => {
    await using t = await setUpApp()
    t.register()
    t.plane.cancel(t.ref())
    const answer = await t.api('GET /services/web')
    expect([answer.status, answer.body]).toMatchObject([200, { instances: [], revision: 2 }])
  })
})

describe('If-None-Match without a wait', () => {
  test('returns 304 with ETag and token until something changes', async () => {
    await using t = await setUpApp()
    t.register()
    const first = await t.api('GET /services/web')
    const etag = first.headers['etag'] ?? ''
    const again = await t.api('GET /services/web', { headers: { 'if-none-match': `"x", ${etag}` } })
    expect([again.status, again.text, again.headers]).toMatchObject([
      304,
      '',
      { etag, 'x-rollcall-token': first.body['token'], 'x-rollcall-node': 'n1' },
    ])
    t.register({ id: 'b' })
    const changed = await t.api('GET /services/web', { headers: { 'if-none-match': etag } })
    expect(changed.status).toBe(200)
    expect(changed.headers['etag']).not.toBe(etag)
  })

  test('returns 304 after a change of another service', async () => {
    await using t = await setUpApp()
    t.register()
    const { headers } = await t.api('GET /services/web')
    t.register({ service: 'api' })
    const again = await t.api('GET /services/web', {
      headers: { 'if-none-match': headers['etag'] ?? '' },
    })
    expect(again.status).toBe(304)
  })

  test('returns 200 for an unknown tag, and 404 for an unknown service', async () => {
    await using t = await setUpApp()
    t.register()
    const headers = { 'if-none-match': '"something else"' }
    expect((await t.api('GET /services/web', { headers })).status).toBe(200)
    expect((await t.api('GET /services/none', { headers })).status).toBe(404)
  })
})

describe('gzip', () => {
  const manyOf = async (): Promise<AppHarness> => {
    const t = await setUpApp()
    for (let at = 0; at < 20; at += 1) t.register({ id: `i${at}`, service: 'web' })
    for (let at = 0; at < 20; at += 1) t.register({ service: `service-${at}` })
    return t
  }

  test.each([
    ['/services/web', 'x-rollcall-zone, accept-encoding, origin'],
    ['/services', 'accept-encoding, origin'],
  ])('compresses a large answer of %s', async (path, vary) => {
    await using t = await manyOf()
    const plain = await t.api(`GET ${path}`)
    for (const accepted of ['gzip', 'br, gzip;q=0.5', 'deflate,gzip']) {
      const packed = await t.api(`GET ${path}`, { headers: { 'accept-encoding': accepted } })
      expect(packed.headers).toMatchObject({
        'content-encoding': 'gzip',
        vary,
      })
      expect(packed.headers['content-length']).toBe(String(packed.bytes.length))
      expect(gunzipSync(packed.bytes).toString()).toBe(plain.text)
      const head = await t.api(`HEAD ${path}`, { headers: { 'accept-encoding': accepted } })
      expect(head.headers['content-length']).toBe(packed.headers['content-length'])
    }
  })

  test.each(['gzip;q=0', 'gzip; q=0.0, br', 'identity', ''])(
    'is not used with Accept-Encoding "%s"',
    async (accepted) => {
      await using t = await manyOf()
      for (const path of ['/services/web', '/services']) {
        const answer = await t.api(`GET ${path}`, { headers: { 'accept-encoding': accepted } })
        expect(answer.headers['content-encoding']).toBeUndefined()
        expect(answer.body).toBeDefined()
      }
    },
  )

  test('is not used for a small answer', async () => {
    await using t = await setUpApp()
    t.register()
    for (const path of ['/services/web', '/services']) {
      const answer = await t.api(`GET ${path}`, { headers: { 'accept-encoding': 'gzip' } })
      expect(answer.headers['content-encoding']).toBeUndefined()
    }
  })
})

test('marks every read of services while the node may lack instances', async () => {
  await using t = await setUpApp()
  const { core } = t.plane
  t.register({ id: 'a' })
  const { url } = await t.listen()
  const mark = async (path: string, headers: Record<string, string> = {}) => {
    const answer = await fetch(`${url}/registry/v1${path}`, { headers })
    await answer.text()
    return [answer.status, answer.headers.get('x-rollcall-incomplete')]
  }
  const marks = async () => {
    const { headers } = await t.api('GET /services/web')
    return [
      await mark('/services'),
      await mark('/services/web'),
      await mark('/services/web?env=default'),
      await mark('/services/web', { 'if-none-match': String(headers['etag']) }),
      await mark('/services/none'),
    ]
  }
  const statuses = [200, 200, 200, 304, 404]
  expect(await marks()).toEqual(statuses.map((status) => [status, null]))
  core.completeness.startOver(core.time.nowMs())
  expect(await marks()).toEqual(statuses.map((status) => [status, 'starting']))
  const { body } = await t.api('GET /services/none')
  expect(body['details']).toMatchObject({ incomplete: 'starting' })
  core.completeness.complete()
  expect(await marks()).toEqual(statuses.map((status) => [status, null]))
})
