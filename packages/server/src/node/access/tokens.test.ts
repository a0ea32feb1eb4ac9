import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog, start, together } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { hashToken, parseAccessFile } from '../../security/index.ts'
import { createMetrics } from '../../telemetry/index.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import type { AccessFile } from './access.ts'
import { accessFileRisks } from '../checks/access.ts'
import { openTokens } from './tokens.ts'

const CI = hashToken('ci')
const current = parseAccessFile(
  'a.yaml',
  `principals:
  pay:
    tokens:
      - { hash: '${CI}', name: ci, expires: 2030-01-20 }
      - { hash: '${hashToken('old')}', expires: 2030-01-15 }
  shop: { tokens: '${hashToken('shop')}' }`,
)

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-tokens-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const clock = new FakeClock()
  const metrics = createMetrics({ ofProcess: false })
  const open = async () => {
    const { tokenUses, principals, actors } = await openTokens({
      config: { id: 'a' },
      folder,
      access: { current, onChange() {} } as unknown as AccessFile,
      shares: new LinkedShares().add('a'),
      cluster: { members: () => [], zones: () => [] },
      metrics,
      clock,
      log: silentLog,
    })
    const list = () => principals.list({ limit: 1 })
    const tokens = async () => (await list()).principals[0]?.tokens
    return { uses: tokenUses, list, tokens, run: () => start(together(...actors)) }
  }
  return { path: join(folder, 'token-uses.ndjson'), clock, metrics, open }
}

test('a use survives a crash after 200 ms, and a stop at once', async () => {
  const { path, clock, open } = await setUp()
  const [first, startMs] = [await open(), clock.wallMs()]
  await using running = first.run()
  first.uses.note(CI, 'use', '10.0.0.1')
  await clock.advance(200)
  await until('it is written', () => readFile(path).catch(() => undefined))
  expect(await (await open()).tokens()).toMatchObject([
    { lastUse: { at: startMs, node: 'a', address: '10.0.0.1' } },
    { unusedSince: startMs },
  ])

  first.uses.note(CI, 'use', '10.0.0.2')
  await running[Symbol.asyncDispose]()
  expect((await (await open()).tokens())?.[0]?.lastUse?.at).toBe(startMs + 200)
})

test('after a damaged or failed write, no token counts as unused before the restart', async () => {
  const { path, clock, open } = await setUp()
  await writeFile(
    path,
    `null\n{"hash":"${CI}","sinceMs":1,"use":null}\n{"hash":"${CI}","sinceMs":1`,
  )
  const first = await open()
  expect((await first.tokens())?.[0]?.unusedSince).toBe(clock.wallMs())
  await first.run()[Symbol.asyncDispose]()

  await mkdir(`${path}.new`)
  first.uses.note(CI, 'use', undefined)
  await first.run()[Symbol.asyncDispose]()
  expect((await first.list()).caveats).toEqual([expect.stringContaining('cannot store')])
  await clock.advance(1_000)
  expect((await (await open()).tokens())?.[0]?.unusedSince).toBe(clock.wallMs())
})

test('doctor warns from two weeks before a date, and a gauge has the earliest one', async () => {
  const risksAt = (time: string) =>
    accessFileRisks('a.yaml', { current, problem: undefined }, Date.parse(time))
  expect(await risksAt('2029-12-31T23:59:59Z')).toEqual([])
  expect(await risksAt('2030-01-01')).toEqual([
    expect.stringMatching(/^The token sha256:\w{6}… of "pay" expires on 2030-01-15/),
  ])
  expect(await risksAt('2030-01-15')).toEqual([
    expect.stringContaining('"ci" of "pay" expires on 2030-01-20'),
    expect.stringContaining('expired on 2030-01-15 at 00:00 UTC; remove it'),
  ])

  const { metrics, open } = await setUp()
  await open()
  expect((await metrics.text()).match(/^rollcall_token_expiry.*/gm)).toEqual([
    `rollcall_token_expiry_timestamp_seconds{principal="pay"} ${Date.parse('2030-01-15') / 1_000}`,
  ])
})
