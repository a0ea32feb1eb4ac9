import process from 'node:process'
import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistryWithOutput } from '../../testing/script-output.ts'

interface Row {
  readonly name: string
  readonly owner: string
  readonly token: number
  readonly lease: number
  readonly waiting: number
}

async function setUp() {
  const s = await openRegistryWithOutput()
  return {
    ...s,
    locks: async () => {
      const { text } = await s.run(['locks', '--json'])
      return (JSON.parse(text) as { locks: Row[] }).locks
    },
  }
}

const STAY = 'setInterval(() => {}, 1000);'

test('runs the command with the token, and the next one after its end', async () => {
  await using s = await setUp()
  const hold = `say(process.env.ROLLCALL_LOCK_TOKEN); ${STAY}`
  const first = s.begin(['lock', 'job', '--ttl', '60s', ...s.script(hold)])
  await s.untilOutput(';')
  const next = s.begin(['lock', 'job', '--ttl', '60s', ...s.script("say('next'); process.exit(5)")])
  await until('it waits', async () => (await s.locks())[0]?.waiting === 1 || undefined)
  const [lock] = await s.locks()
  expect(lock).toMatchObject({ name: 'job', owner: expect.stringContaining(String(process.pid)) })
  expect(await s.output()).toBe(`${lock?.token};`)
  const { out } = await s.run(['locks'])
  expect(out[0]).toMatch(/^NAME +OWNER +TOKEN +LEASE +REQUESTED +WAITING$/)
  expect(out[1]).toMatch(new RegExp(`^job +\\S+ +${lock?.token} +\\d+ +2023-11-14T\\S+Z +1$`))

  first.signal('SIGTERM')
  expect(await first.code).toBe(143)
  expect(await next.code).toBe(5)
  expect(await s.output()).toBe(`${lock?.token};next;`)
  expect(await s.locks()).toEqual([])
})

test('does not run the command if the lock is not free in time', async () => {
  await using s = await setUp()
  const first = s.begin(['lock', 'job', '--ttl', '60s', ...s.script(`say('up'); ${STAY}`)])
  await s.untilOutput('up')
  const refused = await s.run(['lock', 'job', '--wait', '0s', ...s.script("say('second')")])
  expect([refused.code, refused.err]).toEqual([1, [expect.stringContaining('holds lock "job"')]])
  expect(await s.output()).toBe('up;')
  first.signal('SIGTERM')
  await first.code
})

test('a signal ends the wait', async () => {
  await using s = await setUp()
  const first = s.begin(['lock', 'job', '--ttl', '60s', ...s.script(`say('up'); ${STAY}`)])
  await s.untilOutput('up')
  const waiting = s.begin(['lock', 'job', ...s.script("say('second')")])
  await until('it waits', async () => (await s.locks())[0]?.waiting === 1 || undefined)
  waiting.signal('SIGINT')
  expect(await waiting.code).toBe(130)
  expect((await s.locks())[0]?.waiting).toBe(0)
  first.signal('SIGTERM')
  await first.code
})

test('stops the command when the lock is lost', async () => {
  await using s = await setUp()
  const body = `process.on('SIGTERM', () => { say('SIGTERM'); process.exit(0) }); say('up'); ${STAY}`
  const running = s.begin(['lock', 'job', '--ttl', '4s', ...s.script(body)])
  await s.untilOutput('up')
  const [lock] = await s.locks()
  await s.run(['lease', 'revoke', String(lock?.lease)])
  expect(await running.code).toBe(1)
  expect(await s.output()).toBe('up;SIGTERM;')
  // A renewal or a check of the token notices the loss, whichever is due first.
  expect(running.err.at(-1)).toMatch(/^Lease \d+ is lost: it has ended|"job": its lease has ended/)
})
