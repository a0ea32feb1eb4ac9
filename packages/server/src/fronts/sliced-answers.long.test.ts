import { expect, test } from 'vitest'
import { APP, setUp, slowDown } from '../testing/protocols/large-service.ts'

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
