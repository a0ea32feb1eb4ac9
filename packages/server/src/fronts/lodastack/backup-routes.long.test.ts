import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Answer, Call } from '../../testing/index.ts'
import { setUpOnce } from '../../testing/set-up-once.ts'
import { dataOf, setUpLodastack, unwrap } from './testing/calls.ts'

const BINARY = { 'content-type': 'application/octet-stream' }

async function setUpContent() {
  const s = await setUpLodastack()
  await s.grow(['p.loda', 1], ['web.p.loda', 0, '^web'])
  await s.register({ hostname: 'web-1' })
  const content = async () => [
    dataOf(await s.query('GET /ns')),
    await s.list('loda', 'machine'),
    await s.register({ hostname: 'web-1' }),
  ]
  /** Advances the catalog's clock until the answer arrives, since the view is reloaded. */
  const restore = async (line: string, call: Call): Promise<Answer> => {
    let answer: Answer | undefined
    const request = s.t.ask(line, call).then((response) => {
      answer = response
    })
    const look = async () => {
      await s.t.catalog.clock.advance(100)
      return answer
    }
    const response = await until('the answer is there', look, { everyMs: 2 })
    await request
    return response
  }
  return { ...s, content, restore }
}

const unchangedContent = setUpOnce(setUpContent)

test.each([
  { from: '/db/backup', to: 'POST /api/v1/db/restore' },
  { from: '/backup', to: 'PUT /api/v1/restore' },
  { from: '/backup', to: 'PUT /api/v1/db/restore' },
  { from: '/db/backup', to: 'POST /api/v1/restore' },
])('$to restores a backup from $from', async ({ from, to }) => {
  await using s = await setUpContent()
  const before = await s.content()
  const { status, bytes } = await s.t.ask(`GET /api/v1${from}`)
  expect(status).toBe(200)

  await s.json('DELETE /resource/list', [{ ns: '', type: 'machine', resourceid: 'web-1' }])
  await s.query('DELETE /ns', { ns: 'web.p.loda' })
  await s.query('DELETE /ns', { ns: 'p.loda' })

  const response = unwrap(await s.restore(to, { body: bytes, headers: BINARY }))
  expect(response).toMatchObject({ status: 200, data: { count: expect.any(Number) } })
  expect(await s.content()).toEqual(before)
})

test.each([
  ['dryRun=1', 200],
  ['dryRun=true', 400],
  ['dryrun=1', 400],
  ['ns=p', 400],
])('a restore with %s changes nothing', async (query, status) => {
  await using s = await setUpContent()
  const { bytes } = await s.t.ask('GET /api/v1/backup')
  await s.grow(['later.loda', 0])
  const answer = await s.restore(`POST /api/v1/db/restore?${query}`, {
    body: bytes,
    headers: BINARY,
  })
  expect(answer.status).toBe(status)
  expect((await s.query('GET /ns', { ns: 'later.loda' })).status).toBe(200)
})

test('rejects an invalid file without changes', async () => {
  await using s = await setUpContent()
  const before = await s.content()
  const response = unwrap(
    await s.restore('POST /api/v1/db/restore', { body: Buffer.from('bolt'), headers: BINARY }),
  )
  expect(response).toMatchObject({ status: 400, data: null })
  expect(await s.content()).toEqual(before)
})

test('rejects a file in a form, and explains how to send it', async () => {
  await using s = await setUpContent()
  const headers = { 'content-type': 'multipart/form-data; boundary=x' }
  const response = unwrap(await s.t.ask('POST /api/v1/db/restore', { body: '--x--', headers }))
  expect(response).toMatchObject({ status: 400, msg: expect.stringContaining('--data-binary') })
})

test.each(['/db/restore', '/restore'])(
  'rejects GET %s with a path, and explains the alternative',
  async (path) => {
    const s = await unchangedContent()
    const answer = await s.t.ask(`GET /api/v1${path}?file=/etc/passwd`)
    expect(answer.headers['allow']).toBe('POST, PUT')
    expect(unwrap(answer)).toEqual({
      status: 405,
      data: null,
      msg: expect.stringContaining('as the body of a POST or PUT'),
    })
  },
)
