import { expect, test } from 'vitest'
import { setUpPlane, type PlaneHarness } from '../../testing/index.ts'
import type { ExplainQuery } from './explain.ts'

const WEB = { env: 'default', service: 'web' }
const A = { ...WEB, id: 'a' }

interface Row {
  readonly verdict: string
  readonly query?: ExplainQuery
  readonly story: (it: PlaneHarness) => void
  /** What the sentence must contain. */
  readonly says: RegExp
  readonly isShown: boolean
}

const rows: readonly Row[] = [
  {
    verdict: 'visible',
    story: (it) => it.register(),
    says: /^Instance "a" of "web" is registered and up, last renewal 20\d\d-/,
    isShown: true,
  },
  {
    verdict: 'visible',
    query: WEB,
    story: (it) => {
      it.register({ id: 'b' }, { status: 'down' })
      it.register()
      it.register({ id: 'c' })
      it.plane.cancel(it.ref({ id: 'c' }))
    },
    says: /^Service "web" is registered and up.*\. Its instance "b" is "down": its client set it\.$/,
    isShown: true,
  },
  {
    verdict: 'visible',
    query: WEB,
    story: (it) => {
      it.register({ id: 'b' }, { status: 'starting' })
      it.register({ id: 'c' }, { status: 'down', statusReason: 'timeout' })
      it.register()
    },
    says: / 2 other instances are not up\. "c" is "down": its client reports "timeout"\.$/,
    isShown: true,
  },
  {
    verdict: 'held_by_status',
    story: (it) => it.register({}, { status: 'starting' }),
    says: /its status is "starting": its client set it/,
    isShown: true,
  },
  {
    verdict: 'held_by_status',
    story: (it) => it.register({}, { status: 'down', statusReason: '/health answers 500\u001B' }),
    says: /its status is "down": its client reports "\/health answers 500\\u001b"\./,
    isShown: true,
  },
  {
    verdict: 'held_by_status',
    story: (it) => {
      it.register({}, { status: 'down', statusReason: 'no database' })
      it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
    },
    says: /its status is "out_of_service": an operator has overridden/,
    isShown: true,
  },
  {
    verdict: 'cancelled',
    story: (it) => {
      it.register()
      it.plane.cancel(it.ref())
    },
    says: /was cancelled at 20\d\d-.*Its client must register it again/,
    isShown: false,
  },
  {
    verdict: 'evicted',
    story: (it) => {
      it.register()
      it.run(92_000)
    },
    says: /was evicted at 20\d\d-.*node "n1" accepted no renewal within the ttl of 90 s \(last renewal 20\d\d-.*refused tokens and closed ports\.$/,
    isShown: false,
  },
  {
    verdict: 'hidden',
    story: (it) => {
      it.register()
      it.stall(10_000)
      it.run(92_000)
    },
    says: /is hidden: node "n1", which received its heartbeats, became unreachable, stalled or restarted, and this node knows of no later renewal\. A renewal/,
    isShown: false,
  },
  {
    verdict: 'protected',
    story: (it) => {
      it.register()
      const others = it.registerMany(20)
      it.keepAlive([...others, 'a'], 270_000)
      it.run(92_000)
    },
    says: /no renewal was accepted in time: protection \((node_)?mass_lapse\) keeps it since 20\d\d-/,
    isShown: true,
  },
  {
    verdict: 'never_registered',
    story: () => undefined,
    says: /is not known in env "default" on this node, which has no record.*may have been refused/,
    isShown: false,
  },
  {
    verdict: 'other_env',
    story: (it) => {
      it.register({ env: 'test' })
    },
    says: /not registered in env "default", but in env "test", zone "z1"\./,
    isShown: false,
  },
  {
    verdict: 'other_zone',
    query: { ...A, zone: 'z9' },
    story: (it) => it.register(),
    says: /not registered in zone "z9", but in env "default", zone "z1"\./,
    isShown: false,
  },
  {
    verdict: 'other_zone',
    query: { ...WEB, zone: 'z9' },
    story: (it) => it.register(),
    says: /^Service "web" is not registered in zone "z9"/,
    isShown: false,
  },
]

test.each(rows)('$verdict: $says', ({ verdict, query = A, story, says, isShown }) => {
  const it = setUpPlane()
  story(it)
  const explanation = it.plane.explain(query)
  expect(explanation.verdict).toBe(verdict)
  expect(explanation.sentence).toMatch(says)
  expect(explanation.instance?.id).toBe(isShown ? 'a' : undefined)
})

test('lists other places of the instance for every verdict', () => {
  const it = setUpPlane()
  it.register()
  it.plane.cancel(it.ref())
  it.register({ env: 'test' })
  it.register({ zone: 'z2' })
  const { verdict, elsewhere } = it.plane.explain({ ...A, zone: 'z1' })
  expect(verdict).toBe('cancelled')
  expect(elsewhere).toEqual([
    { env: 'default', zone: 'z2', id: 'a' },
    { env: 'test', zone: 'z1', id: 'a' },
  ])
})

test('says that an evicted instance is listed in another env, if the reader may see that env', () => {
  const it = setUpPlane()
  it.register()
  it.run(92_000)
  it.register({ env: 'test', id: 'b' })
  expect(it.plane.explain(WEB).sentence).not.toContain('"test"')
  it.register({ env: 'test' })
  expect(it.plane.explain(WEB).sentence).toContain('"a" of this service is listed in env "test".')
  const limited = it.plane.explain({ ...A, among: ({ env }) => env === 'default' })
  expect(limited.sentence).not.toContain('"test"')
})

test('explains the instance in the zone where it is closest to being usable', () => {
  const it = setUpPlane()
  it.register({ zone: 'z1' })
  it.register({ zone: 'z2' }, { status: 'down' })
  it.plane.cancel(it.ref({ zone: 'z1' }))
  expect(it.plane.explain(A)).toMatchObject({
    verdict: 'held_by_status',
    instance: { zone: 'z2' },
  })
})

test('limits the list of other places, and does not treat a protection policy as an instance', () => {
  const it = setUpPlane()
  for (let at = 0; at < 30; at += 1) it.register({ env: `e${at}` })
  expect(it.plane.explain(A).elsewhere).toHaveLength(20)
  it.register({ id: 'b' })
  it.plane.protect(WEB, 'forbid')
  it.plane.cancel(it.ref({ id: 'b' }))
  expect(it.plane.explain(WEB).verdict).toBe('cancelled')
  expect(it.plane.explain({ ...WEB, id: '!protection' }).verdict).not.toBe('visible')
})

test('the history has the events in order, and keeps the last 64 events', () => {
  const it = setUpPlane()
  it.register()
  it.register({}, { version: '2' })
  it.plane.set(it.ref(), { statusOverride: 'down' })
  it.plane.set(it.ref(), { statusOverride: null })
  it.run(92_000)
  it.register()
  it.plane.cancel(it.ref())
  const { history } = it.plane.explain(A)
  expect(history.map(({ event }) => event)).toEqual([
    'registered',
    'content_set',
    'override_set',
    'override_lifted',
    'evicted',
    'registered',
    'cancelled',
  ])
  expect(history.map(({ atMs }) => atMs)).toEqual(history.map(({ atMs }) => atMs).toSorted())
  for (let at = 0; at < 100; at += 1) it.register({}, { version: `v${at}` })
  const after = it.plane.explain(A).history
  expect(after).toHaveLength(64)
  expect(after.every(({ event }) => event === 'content_set')).toBe(true)
})

test.each([
  ['other letters and separators', { env: 'prod', service: 'Orders_API' }, 'orders-api'],
  ['a swapped pair', { env: 'prod', service: 'odrers-api' }, 'orders-api'],
  ['a missing character', { env: 'prod', service: 'orders-ap' }, 'orders-api'],
  ['another env as well', { env: 'default', service: 'orders.api' }, 'orders-api'],
  ['two errors', { env: 'prod', service: 'order-apl' }, undefined],
  ['a short name', { env: 'prod', service: 'wep' }, undefined],
])('suggests the service for %s', (_, query, service) => {
  const it = setUpPlane()
  it.register({ env: 'prod', service: 'orders-api' })
  it.register({ env: 'prod', service: 'web' })
  const { verdict, sentence, similar } = it.plane.explain({ ...query, id: 'a' })
  expect(verdict).toBe('never_registered')
  expect(similar).toEqual(service === undefined ? [] : [{ env: 'prod', service }])
  if (service !== undefined)
    expect(sentence).toContain('there is a service "orders-api" in env "prod"')
})

test('suggests the instance, but not an instance with another number', () => {
  const it = setUpPlane()
  for (const id of ['web-1:80', 'web-2:80', 'host']) it.register({ id })
  const { sentence, similar } = it.plane.explain({ ...WEB, id: 'Web_2:80' })
  expect(similar).toEqual([{ ...WEB, zone: 'z1', id: 'web-2:80' }])
  expect(sentence).toContain('there is an instance "web-2:80" in env "default", zone "z1"')
  expect(it.plane.explain({ ...WEB, id: 'web-3:80' }).similar).toEqual([])
})

test('suggests at most five services, first those whose names only look different', () => {
  const it = setUpPlane()
  for (const service of ['pay-1', 'pay-2', 'pay-3', 'pay-4', 'pay.x']) it.register({ service })
  it.register({ service: 'PAY-X', env: 'test' })
  const { similar } = it.plane.explain({ env: 'default', service: 'pay-x' })
  expect(similar).toHaveLength(5)
  expect(similar.slice(0, 2)).toEqual([
    { env: 'default', service: 'pay.x' },
    { env: 'test', service: 'PAY-X' },
  ])
})

test('keeps the reason for a status in the history, also after the instance has recovered', () => {
  const it = setUpPlane()
  it.register({}, { status: 'down', statusReason: 'no database' })
  it.plane.set(it.ref(), { weight: 2 })
  it.register()
  expect(it.plane.explain(A).history.map(({ detail }) => detail)).toEqual([
    'the client reports "no database"',
    'by an operator',
    undefined,
  ])
})

test('omits the share in a service that is too large for one pass', () => {
  const it = setUpPlane()
  it.register({}, { weight: 0 })
  it.registerMany(1_999)
  expect(it.plane.explain(it.ref()).traffic).toEqual({ state: 'zero_weight', share: 0 })
  it.register({ id: 'last' })
  const { traffic, sentence } = it.plane.explain(it.ref())
  expect(traffic).toEqual({ state: 'zero_weight' })
  expect(sentence).toContain('"a" has the weight 0.')
})
