import { mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import type { AuditEvent, AuditSearch } from '../../security/index.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { AuditFiles } from './audit-files.ts'
import { AuditLog, type AuditLogOptions } from './audit-log.ts'
import { BacklogFile } from './backlog-file.ts'
import { auditRisks } from './index.ts'

const MAX_BYTES = 65_536

async function recent(audit: AuditLog, search: AuditSearch) {
  return (await audit.search(search)).map(({ line }) => line).reverse()
}

async function setUp(options: Partial<AuditLogOptions> = {}, content = '') {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-audit-'))
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const path = join(folder, 'audit.log')
  if (content !== '') await writeFile(path, content)
  const { log, lines: logged } = recordingLog()
  const dropped = { count: 0, inc: (n = 1) => (dropped.count += n) }
  const sink = await AuditFiles.open(path, MAX_BYTES + 8 * content.length)
  const clock = new FakeClock()
  const data = await mkdtemp(join(tmpdir(), 'rollcall-data-'))
  onTestFinished(() => rm(data, { recursive: true, force: true }))
  const boot = async (others: Partial<AuditLogOptions> = {}) => {
    const backlog = new BacklogFile(data)
    const one = new AuditLog({ node: 'n1', sink, backlog, clock, log, dropped, ...others })
    await one.resume()
    return one
  }
  const audit = await boot(options)
  const names = async (query = {}) =>
    (await recent(audit, { limit: 10_000, ...query })).map(({ name }) => name)
  return { folder, path, audit, logged, dropped, names, clock, data, boot }
}

function event(name: string, result = 'ok', principal = 'pay'): AuditEvent {
  return { principal, by: 'token', operation: 'catalog.kv.put', name, result }
}

test('a stop writes the last lines, each on one line, for the owner only', async () => {
  const { audit, path } = await setUp()
  const running = start(audit)
  const name = 'a\n","result":"ok"}\u2028\u009b'
  audit.write(event(name, 'forbidden'))
  audit.write(event('b'.repeat(5_000)))
  await running[Symbol.asyncDispose]()
  const lines = (await readFile(path, 'utf8')).split(/[^ -~…]/)
  expect(lines.map((line) => line && (JSON.parse(line) as unknown))).toMatchObject([
    { time: '2023-11-14T22:13:20.000Z', node: 'n1', name, result: 'forbidden' },
    { name: `${'b'.repeat(1_900)}…` },
    '',
  ])
  expect((await stat(path)).mode & 0o777).toBe(0o600)
})

test('counts repeated refusals, and those beyond the limit of a principal', async () => {
  const { audit, clock } = await setUp()
  await using _running = start(audit)
  for (let at = 0; at < 1_000; at += 1) audit.write(event(`k${at % 200}`, 'forbidden'))
  audit.write(event('other', 'forbidden', 'shop'))
  expect(await recent(audit, { limit: 1_000 })).toHaveLength(101)
  clock.stall(60_000)
  await clock.advance(200)
  const counts = (await recent(audit, { limit: 101 })).map((one) => [one.operation, one.repeated])
  expect(counts).toEqual([
    ...Array.from({ length: 100 }, () => ['catalog.kv.put', 4]),
    ['various', 500],
  ])
})

test('a flood of refusals deletes no change, and the files stay within the limit', async () => {
  const { audit, folder, names } = await setUp()
  const changes = Array.from({ length: 40 }, (_, at) => `change-${at}`)
  const bytes = async () => {
    const sizes = (await readdir(folder)).map(async (name) => (await stat(join(folder, name))).size)
    return (await Promise.all(sizes)).reduce((sum, size) => sum + size)
  }
  for (const name of changes) {
    audit.write(event(name))
    for (let at = 0; at < 30; at += 1) audit.write(event(`k${at}`, 'forbidden', name))
  }
  expect(await names({ name: 'change-' })).toEqual(changes)
  expect(await names({ principal: 'change-0' })).toEqual([])
  const later = Array.from({ length: 800 }, (_, at) => `later-${at}`)
  for (const name of later) audit.write(event(name))
  const kept = await names()
  expect(kept).toEqual(later.slice(-kept.length))
  expect(await bytes()).toBeGreaterThan(MAX_BYTES / 2)
  expect(await bytes()).toBeLessThanOrEqual(MAX_BYTES)
})

test('a flood of changes deletes only those of its principal', async () => {
  const { audit, names } = await setUp()
  const ofHr = Array.from({ length: 20 }, (_, at) => `hr-${at}`)
  const ofPay = Array.from({ length: 2_000 }, (_, at) => `pay-${at}`)
  for (const name of ofHr) audit.write(event(name, 'ok', 'hr'))
  for (const name of ofPay) audit.write(event(name))
  const kept = await names()
  expect(kept.length).toBeLessThan(500)
  expect(kept).toEqual([...ofHr, ...ofPay.slice(ofHr.length - kept.length)])
})

test('reads a long file backwards without losing a line, after a line that a crash has torn', async () => {
  const all = Array.from({ length: 6_000 }, (_, at) => `ключ-${at}`)
  const text = all.map((name) => `${JSON.stringify({ time: '', ...event(name) })}\n`).join('')
  const { audit, names } = await setUp({}, `${text}{"time":"20`)
  expect(await names()).toEqual(all)
  audit.write(event('next'))
  expect(await names({ limit: 2 })).toEqual(['ключ-5999', 'next'])
})

test('begins a new file when logrotate has moved the old one', async () => {
  const { audit, path, names } = await setUp()
  audit.write(event('a'))
  await audit.flush()
  await rename(path, `${path}.1`)
  audit.write(event('b'))
  expect(await names()).toEqual(['b'])
})

test('buffers lines while it cannot write, and drops refusals first', async () => {
  const { audit, folder, logged, dropped, names } = await setUp({ waitingMaxLength: 1_300 })
  const running = start(audit)
  await rm(folder, { recursive: true })
  for (const name of 'abc') audit.write(event(name))
  audit.write(event('refused', 'forbidden'))
  for (const name of 'defghijkl') audit.write(event(name))
  await audit.flush()
  await audit.flush()
  expect([audit.problem, dropped.count]).toEqual([expect.stringContaining('ENOENT'), 3])
  await mkdir(folder)
  expect((await names()).join('')).toBe('abcdefghij')
  await running[Symbol.asyncDispose]()
  expect(logged.map((line) => line.replace(/ \{.*/, ''))).toEqual([
    'error: cannot write the audit log',
    'info: writing the audit log again',
    'error: dropped lines of the audit log',
  ])
})

test('completes a line of which a pipe has taken only a part', async () => {
  let text = ''
  const write = (bytes: Buffer) => {
    text += bytes.toString('utf8', 0, 7)
    return Promise.resolve(Math.min(7, bytes.length))
  }
  const sink = { name: 'pipe', pieceLength: 1, write, search: () => expect.unreachable() }
  const { audit } = await setUp({ sink })
  for (const name of 'ab') audit.write(event(name))
  await audit.flush()
  expect(JSON.parse(`[${text.replace('\n', ',')}]`)).toMatchObject([event('a'), event('b')])
})

test('rejects a path that is not a file', async () => {
  const { folder, path } = await setUp()
  for (const bad of [folder, join(path, 'below')])
    await expect(AuditFiles.open(bad, MAX_BYTES)).rejects.toMatchObject({
      code: 'invalid_argument',
    })
})

/** Takes the first bytes, and then fails as a full disk does. */
function fullAfter(bytes: number) {
  const full = Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', syscall: 'write', errno: -28 })
  const results = [bytes]
  const write = () =>
    results.length > 0 ? Promise.resolve(results.pop() ?? 0) : Promise.reject(full)
  return { name: 'full', pieceLength: 1_000, write, search: () => expect.unreachable() }
}

test('the next start writes the lines that a stop could not, also one that was begun', async () => {
  const { audit, boot, data, dropped } = await setUp({ sink: fullAfter(160) })
  for (const name of 'abcd') audit.write(event(name))
  await start(audit)[Symbol.asyncDispose]()
  expect(audit.unwritten).toBe(3)
  const next = await boot()
  next.write(event('e'))
  expect((await recent(next, { limit: 9 })).map(({ name }) => name).join('')).toBe('bcde')
  expect([dropped.count, auditRisks(next), await readdir(data)]).toEqual([0, [], []])
})

test('the next start counts the lines that a crash has lost, and reports them for an hour', async () => {
  const { audit, boot, dropped, clock } = await setUp({ sink: fullAfter(160) })
  for (const name of 'abcd') audit.write(event(name))
  await audit.flush()
  expect(auditRisks(audit)).toEqual([
    expect.stringContaining('(ENOSPC). It has 3 lines in its buffer'),
  ])
  const next = await boot()
  expect(await recent(next, { limit: 9 })).toMatchObject([{ operation: 'audit.lost', repeated: 3 }])
  expect([dropped.count, auditRisks(next)]).toEqual([3, [expect.stringContaining('lacks 3 lines')]])
  expect(auditRisks(await boot())).toEqual([])
  clock.stall(3_600_000)
  expect(auditRisks(next)).toEqual([])
})

test('a stop puts lines that no file takes into the log of the node', async () => {
  const { audit, data, logged, dropped } = await setUp({ sink: fullAfter(1) })
  await rm(data, { recursive: true })
  for (const name of 'ab') audit.write(event(name))
  await start(audit)[Symbol.asyncDispose]()
  expect(logged.filter((line) => line.includes('catalog.kv.put'))).toHaveLength(2)
  expect(dropped.count).toBe(2)
})

test.each([
  ['accepts nothing', () => Promise.resolve(0), 'its reader does not keep up'],
  ['does not return', () => new Promise<number>(() => {}), 'a write does not return'],
])('reports a sink that %s', async (_, write, reason) => {
  const { audit, clock } = await setUp({ sink: { ...fullAfter(0), write } })
  audit.write(event('a'))
  void audit.flush()
  await clock.advance(1)
  expect(auditRisks(audit)).toEqual([])
  clock.stall(5_000)
  void audit.flush()
  await expect.poll(() => auditRisks(audit)).toEqual([expect.stringContaining(reason)])
  expect(audit.unwritten).toBe(1)
})
