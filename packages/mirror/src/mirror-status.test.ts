import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { HttpRequest, Sender } from '@rollcall/client/http'
import { systemClock, type Clock } from '@rollcall/runtime'
import { Endpoint } from './endpoint.ts'
import { MirrorStatus, type MirrorStatusOptions } from './mirror-status.ts'

const START_MS = Date.UTC(2030, 0, 1)

interface Scene extends Partial<MirrorStatusOptions> {
  readonly seconds: number
  /** The problem of the mirror in a second. */
  readonly problemAt?: (second: number) => string | undefined
  /** The second from which one of the two pairings ends no round. */
  readonly hangsAt?: number
  readonly status?: number
}

/** Runs the status of a mirror in simulated time, and returns its requests and warnings. */
async function play({ seconds, problemAt, hangsAt = Infinity, status = 200, ...options }: Scene) {
  let nowMs = 0
  const mirrors = [{ rounds: 0 }, { rounds: 0 }] as const satisfies { rounds: number }[]
  const sent: { second: number; path: string; body: Record<string, unknown> }[] = []
  const warnings: string[] = []
  const clock: Clock = {
    ...systemClock,
    monotonicMs: () => nowMs,
    wallMs: () => START_MS + nowMs,
    sleep: (ms) => {
      nowMs += ms
      Object.assign(mirrors[0], { rounds: nowMs })
      Object.assign(mirrors[1], { rounds: Math.min(nowMs, hangsAt * 1_000) })
      return Promise.resolve(nowMs <= seconds * 1_000)
    },
  }
  const send = ({ path, body }: HttpRequest) => {
    sent.push({
      second: nowMs / 1_000,
      path,
      body: JSON.parse(body as string) as Record<string, unknown>,
    })
    const bytes = () => Promise.resolve(Buffer.alloc(0))
    return Promise.resolve({ status, header: () => undefined, bytes })
  }
  const { signal } = new AbortController()
  const servers = [{ url: 'http://n1', headers: {} }]
  const sender = { send } as unknown as Sender
  const endpoint = new Endpoint({
    servers,
    secrets: [],
    tlsAdvice: '',
    sender,
    timeoutMs: 60_000,
    clock,
    signal,
  })
  const report = {
    once: (message: string) => void warnings.push(message),
    get problem() {
      return problemAt?.(nowMs / 1_000)
    },
  }
  const names = { system: 'consul', name: 'east', scope: '', readyFile: undefined }
  const all = { ...names, intervalMs: 3_000, endpoint, report, clock, ...options }
  await new MirrorStatus(all).run(mirrors, signal)
  const reports = sent.map(({ second, body }) => `${second} ${String(body['status'])}`)
  return { sent, reports, warnings }
}

test.each([
  [3_000, ['1 up', '31 up', '61 up']],
  [30_000, ['1 up', '31 up', '61 up']],
  [2_000, ['1 up', '21 up', '41 up', '61 up']],
])('with an interval of %d ms, a mirror reports at %j', async (intervalMs, expected) => {
  expect((await play({ seconds: 70, intervalMs })).reports).toEqual(expected)
})

test('a problem is reported after a minute, with the last success', async () => {
  const problemAt = (second: number) => (second > 10 && second < 90 ? 'x'.repeat(300) : undefined)
  const { reports, sent } = await play({ seconds: 110, problemAt })
  expect(reports).toEqual(['1 up', '71 down', '101 up'])
  expect(sent[1]?.body).toMatchObject({
    statusReason: 'x'.repeat(256),
    addresses: [],
    metadata: {
      'reported-at': '2030-01-01T00:01:11.000Z',
      'last-success': '2030-01-01T00:00:10.000Z',
    },
  })
})

test('problems that end within a minute are not reported', async () => {
  const problemAt = (second: number) => (second % 50 === 0 ? undefined : 'No.')
  expect((await play({ seconds: 149, problemAt })).reports).toEqual(['50 up', '100 up'])
})

test('a mirror falls silent if one of its pairings hangs', async () => {
  expect((await play({ seconds: 100, hangsAt: 40 })).reports).toEqual(['1 up', '31 up'])
})

test('a refused report is repeated after ten minutes, and one that fails at the usual time', async () => {
  const refused = await play({ seconds: 700, status: 403 })
  expect(refused.reports).toEqual(['1 up', '601 up'])
  expect(refused.warnings[0]).toMatch(/write the service infra\.mirror.* 403/)
  expect(await play({ seconds: 40, status: 503 })).toMatchObject({
    reports: ['1 up', '31 up'],
    warnings: [],
  })
})

test('mirrors with other scopes or systems have other instances', async () => {
  const scenes = [{}, {}, { scope: '--service a' }, { system: 'eureka' }]
  const paths = []
  for (const scene of scenes) paths.push((await play({ seconds: 1, ...scene })).sent[0]?.path)
  expect(paths[0]).toMatch(/\/services\/infra\.mirror\/instances\/east-[\da-f]{8}$/)
  expect(new Set(paths).size).toBe(3)
})

test('the ready file has the time of the last success, and keeps its content', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-ready-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const readyFile = join(folder, 'ready')
  writeFileSync(readyFile, 'mine')
  await play({ seconds: 9, readyFile, problemAt: (second) => (second > 5 ? 'No.' : undefined) })
  expect([statSync(readyFile).mtimeMs, readFileSync(readyFile, 'utf8')]).toEqual([
    START_MS + 5_000,
    'mine',
  ])
})
