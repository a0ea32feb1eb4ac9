import { afterAll, describe, expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { SOUND } from '../testing/routes/sound-calls.ts'
import { dial, operationsOf, setUpApp } from '../testing/index.ts'

const t = await setUpApp({ fronts: 'all' })
afterAll(() => t[Symbol.asyncDispose]())
const { port } = await t.listen()

/** Content types of requests without a body. */
const TYPES = [
  'application/json',
  'application/x-www-form-urlencoded',
  'multipart/form-data; boundary=x',
  'text/plain',
  '',
  'no type at all',
]
const FRAMES = {
  'no length': '',
  'Content-Length: 0': 'Content-Length: 0\r\n',
  chunked: 'Transfer-Encoding: chunked\r\n',
}
const KINDS = Object.entries(FRAMES).flatMap(([frame, header]) =>
  TYPES.map((type) => ({ frame, header, type })),
)

/** The writes of the native API, each for something that does not exist. */
const NATIVE = (await operationsOf(t.app))
  .filter(({ method }) => method !== 'GET')
  .map(({ name }) => {
    const { path = {}, query } = SOUND[name] ?? {}
    const line = name.replaceAll(/\{(\w+)\}/g, (_, part: string) => path[part] ?? 'none')
    return query === undefined ? line : `${line}?${query}`
  })

/** The writes of the other protocols. */
const FOREIGN: string[] = []
for (const line of t.routes) {
  if (/^(GET|HEAD|OPTIONS) | \/registry\//.test(line)) continue
  if ((await t.ask(line)).status !== 405) FOREIGN.push(line)
}

test('covers the routes of every protocol', () => {
  const starts = [
    '/discovery/set',
    '/api/register',
    '/key/x',
    '/lease/grant',
    '/join',
    '/api/v1/ns',
  ]
  for (const path of starts) {
    expect(FOREIGN.some((line) => line.endsWith(path))).toBe(true)
  }
})

/** Sends a request over a new connection, and returns status and body. */
async function answerTo(line: string, headers: string, body = ''): Promise<string> {
  await using wire = await dial(port)
  wire.send(`${line} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n${headers}\r\n${body}`)
  await wire.ended
  const [head = '', ...rest] = wire.text().split('\r\n\r\n')
  // Times and ids differ between answers.
  return `${head.slice(0, 12)} ${rest.join('').replaceAll(/\d{3,}|(?<=evision":)\d+/g, '#')}`
}

describe.each([...NATIVE, ...FOREIGN])('%s without a body', (line) => {
  test('gets the same answer with any content type and framing', async () => {
    // The first request creates or deletes, so the others may differ.
    await answerTo(line, '')
    const plain = await answerTo(line, '')
    expect(plain).toMatch(/^HTTP\/1\.1 (?!405)[2-5]/)
    expect(plain).not.toContain('There is no route')
    for (const { frame, header, type } of KINDS) {
      // A restore streams its body, so it must check the type first.
      if (/\/restore\b/.test(line) && frame === 'chunked' && type.startsWith('multipart')) continue
      const body = frame === 'chunked' ? '0\r\n\r\n' : ''
      const answer = await answerTo(line, `Content-Type: ${type}\r\n${header}`, body)
      expect([frame, type, answer]).toEqual([frame, type, plain])
    }
  })
})

const HEARTBEAT = 'POST /registry/v1/services/web/instances/a/heartbeat'

test('a renewal without a body returns 204 while the instance exists, then 404', async () => {
  t.register()
  for (const status of [204, 404]) {
    for (const { header, type } of KINDS) {
      const body = header === FRAMES.chunked ? '0\r\n\r\n' : ''
      const answer = await answerTo(HEARTBEAT, `Content-Type: ${type}\r\n${header}`, body)
      expect(answer).toContain(`HTTP/1.1 ${status}`)
    }
    if (status === 204) await t.api('DELETE /services/web/instances/a')
  }
})

test('rejects a body of a wrong type before it is complete', async () => {
  for (const [headers, body] of [
    ['Content-Length: 100\r\n', ''],
    ['Transfer-Encoding: chunked\r\n', '1\r\na'],
  ]) {
    await using wire = await dial(port)
    const type = 'Content-Type: text/plain\r\n'
    wire.send(`POST /registry/v1/leases HTTP/1.1\r\nHost: x\r\n${type}${headers}\r\n${body}`)
    const hasAnswer = () => wire.text().includes('unsupported_media_type') || undefined
    await until('the body is rejected', hasAnswer, { everyMs: 1 })
  }
})
