import { expect, test } from 'vitest'
import { openWatch } from '../testing/connections/watch-reader.ts'
import { APP, COUNT, setUp, slowDown } from '../testing/protocols/large-service.ts'

test.each(['/registry/v1/services/web', `/discovery/fetch?${APP}&appid=web`, '/eureka/apps'])(
  'a read of %s has the changes that came during an earlier read',
  async (path) => {
    await using s = await setUp()
    const paused = slowDown(s.t)
    const first = s.t.ask(`GET ${path}`)
    await paused()
    s.cancel('i0')
    const second = s.t.ask(`GET ${path}`)
    await s.t.ask('GET /healthz')
    const texts = (await s.t.withTurns(Promise.all([first, second]))).map(({ text }) => text)
    expect(texts.map((text) => /[">]i0["<]/.test(text))).toEqual([true, false])
  },
)

test('a long poll does not miss a change that comes while its service is encoded', async () => {
  await using s = await setUp()
  const { token } = s.t.plane.snapshot(s.t.ref())
  const paused = slowDown(s.t)
  const poll = s.t.api(`GET /services/web?wait=1m&after=${token}`)
  await paused()
  s.cancel('i1099')
  expect((await s.t.withTurns(poll)).body['instances']).toHaveLength(COUNT - 1)
})

test('a poll of bilibili does not miss a change of one app while another is encoded', async () => {
  await using s = await setUp()
  const paused = slowDown(s.t)
  const apps = ['db', 'web'].map((app) => `appid=${app}&latest_timestamp=${9n * 10n ** 18n}`)
  const poll = s.t.ask(`GET /discovery/polls?${APP}&${apps.join('&')}`)
  await paused()
  s.t.register({ service: 'db', id: 'new' })
  expect(Object.keys((await s.t.withTurns(poll)).body['data'] as object)).toEqual(['db'])
})

test('a watcher gets the changes that came during its snapshot, and may resume only after them', async () => {
  await using s = await setUp()
  const { port } = await s.t.listen()
  slowDown(s.t)
  await using watch = await openWatch(port, 'service=web')
  s.cancel('i0')
  const [snapshot, change] = [await s.t.withTurns(watch.next()), await watch.next()]
  expect([snapshot.event, snapshot.id]).toEqual(['snapshot', undefined])
  expect(snapshot.data['instances']).toHaveLength(COUNT)
  expect(change).toMatchObject({
    id: s.t.plane.snapshot(s.t.ref()).token,
    data: { removed: [{ id: 'i0' }] },
  })

  s.cancel('i299')
  await s.t.clock.advance(1_000)
  expect((await watch.next()).data['removed']).toMatchObject([{ id: 'i299' }])
})

test('a DNS query waits for the records of a large service', async () => {
  await using s = await setUp()
  const paused = slowDown(s.t)
  const answers = [1, 2].map(() => s.find('web.service.rollcall', 'A', { transport: 'tcp' }))
  await paused()
  expect(s.look('db.service.rollcall')).toBe('10.0.0.1')
  for (const answer of await s.t.withTurns(Promise.all(answers)))
    expect(answer.split(', ')).toHaveLength(COUNT)
})

test('an answer has the same bytes in one slice and in many', async () => {
  await using quick = await setUp()
  await using slow = await setUp()
  const paused = slowDown(slow.t)
  const body = { env: 'default', appid: 'web', status: 1 }
  for (const line of [
    'GET /registry/v1/services/web?near=z2',
    `GET /discovery/fetch?${APP}&appid=web&flat=1`,
    `GET /discovery/fetchs?${APP}&appid=web&appid=none&appid=db`,
    `GET /discovery/polls?${APP}&appid=web&latest_timestamp=0`,
    'GET /discovery/fetch/all',
    'POST /api/fetch',
    'GET /eureka/apps',
    'GET /eureka/apps/delta',
    'GET /eureka/vips/web',
  ]) {
    const call = {
      headers: { accept: 'application/json' },
      ...(line.startsWith('POST') && { body }),
    }
    const expected = await quick.t.withTurns(quick.t.ask(line, call))
    expect(JSON.stringify(expected.body)).toContain('"i299"')
    const { text } = await slow.t.withTurns(slow.t.ask(line, call))
    expect({ line, text }).toEqual({ line, text: expected.text })
  }
  await paused()
})
