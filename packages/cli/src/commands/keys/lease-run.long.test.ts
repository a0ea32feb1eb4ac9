import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistryWithOutput } from '../../testing/script-output.ts'

async function setUp() {
  const s = await openRegistryWithOutput()
  return {
    ...s,
    leases: async () => {
      const { text } = await s.run(['lease', 'list', '--json'])
      return (JSON.parse(text) as { leases: { id: number; name: string }[] }).leases
    },
  }
}

const STAY = 'setInterval(() => {}, 1000);'

test('runs a command under a lease with keys, and revokes the lease when the command ends', async () => {
  await using s = await setUp()
  const running = s.begin([
    ...'lease run --ttl 15s --name job --put who=me=1 --put b=2'.split(' '),
    ...s.script(
      `process.on('SIGTERM', () => process.exit(7)); say('lease ' + process.env.ROLLCALL_LEASE); ${STAY}`,
    ),
  ])
  await s.untilOutput('lease')

  const [lease] = await s.leases()
  expect(lease).toMatchObject({ name: 'job' })
  expect(await s.output()).toBe(`lease ${lease?.id};`)
  expect((await s.run(['kv', 'get', 'who'])).bytes.toString()).toBe('me=1')

  running.signal('SIGTERM')
  expect(await running.code).toBe(7)
  expect(await s.leases()).toEqual([])
  expect((await s.run(['kv', 'get', 'who'])).code).toBe(3)
  expect([running.out, running.err]).toEqual([[], []])
})

test.each([
  ['process.exit(0)', 0],
  ['process.exit(5)', 5],
  ["process.kill(process.pid, 'SIGKILL')", 137],
])('exits as the command does: %j with %i', async (body, code) => {
  await using s = await setUp()
  const { code: seen } = await s.run(['lease', 'run', '--ttl', '15s', ...s.script(body)])
  expect(seen).toBe(code)
  expect(await s.leases()).toEqual([])
})

test('exits with 127 if the command is not found, as a shell does', async () => {
  await using s = await setUp()
  const { code, err } = await s.run(['lease', 'run', '--ttl', '15s', '--', 'no-such-command'])
  expect([code, err]).toEqual([127, [expect.stringContaining('ENOENT')]])
  expect(await s.leases()).toEqual([])
})

test('keeps the lease alive while the command runs', async () => {
  await using s = await setUp()
  const running = s.begin(['lease', 'run', '--ttl', '6s', ...s.script(`say('up'); ${STAY}`)])
  await s.untilOutput('up')
  for (let round = 0; round < 3; round += 1) {
    await s.t.catalog.clock.advance(4_000)
    await until('it was renewed', async () => {
      const [lease] = await s.leases()
      const { text } = await s.run(['lease', 'get', String(lease?.id), '--json'])
      const { remainingMs } = JSON.parse(text) as { remainingMs: number }
      return remainingMs > 5_900 || undefined
    })
  }
  running.signal('SIGINT')
  expect(await running.code).toBe(130)
})

test('sends SIGTERM to the command when the lease is lost', async () => {
  await using s = await setUp()
  const running = s.begin([
    ...'lease run --ttl 4s'.split(' '),
    ...s.script(
      `process.on('SIGTERM', () => { say('SIGTERM'); process.exit(0) }); say('up'); ${STAY}`,
    ),
  ])
  await s.untilOutput('up')
  const [lease] = await s.leases()
  await s.run(['lease', 'revoke', String(lease?.id)])

  expect(await running.code).toBe(1)
  expect(await s.output()).toBe('up;SIGTERM;')
  expect(running.err.at(-1)).toMatch(/^Lease \d+ is lost: /)
})

test('kills a command that ignores SIGTERM, after the grace', async () => {
  await using s = await setUp()
  const running = s.begin([
    ...'lease run --ttl 4s --grace 100ms'.split(' '),
    ...s.script(`process.on('SIGTERM', () => say('SIGTERM')); say('up'); ${STAY}`),
  ])
  await s.untilOutput('up')
  const [lease] = await s.leases()
  await s.run(['lease', 'revoke', String(lease?.id)])

  expect(await running.code).toBe(1)
  expect(await s.output()).toBe('up;SIGTERM;')
})

test('does not start the command if the keys cannot be put', async () => {
  await using s = await setUp()
  const long = `${'k'.repeat(1_901)}=v`
  const argv = ['lease', 'run', '--ttl', '15s', '--put', long, ...s.script("say('up')")]
  expect((await s.run(argv)).code).toBe(1)
  expect(await s.output()).toBe('')
  expect(await s.leases()).toEqual([])
})

test('a signal that arrives before the command starts prevents the start', async () => {
  await using s = await setUp()
  const running = s.begin(['lease', 'run', '--ttl', '15s', ...s.script("say('up')")])
  await until('it takes signals', () => running.isRelaying() || undefined, {
    everyMs: 1,
  })
  running.signal('SIGTERM')
  expect(await running.code).toBe(143)
  expect(await s.output()).toBe('')
  expect(await s.leases()).toEqual([])
})
