import { expect, test } from 'vitest'
import { start } from '@rollcall/runtime'
import { freePort, until } from '@rollcall/runtime/testing'
import { begin } from '../../testing/run.ts'
import { openRegistryWithOutput } from '../../testing/script-output.ts'

const ELASTIC = '--shards-per-member 1 --max-members 9 --cooldown 0s --debounce 0s'.split(' ')
const STAY = 'setInterval(() => {}, 1000);'

async function setUp(group = 'g') {
  const s = await openRegistryWithOutput()
  const coordinator = start(s.t.coordinator)
  const resize = async (count: number) => {
    await s.run(['group', 'put', group, '--count', String(count), ...ELASTIC])
    await until('the number is published', async () => {
      await s.t.catalog.clock.advance(100)
      return (await s.t.api(`GET /groups/${group}`)).body['desiredMembers'] === count || undefined
    })
  }
  await resize(2)
  return {
    ...s,
    resize,
    /** `body` finds the number in `n`. */
    scale: (body: string, ...options: string[]) =>
      s.begin(['group', 'scale', group, ...options, ...s.script(`const n={desired}; ${body}`)]),
    async [Symbol.asyncDispose]() {
      await coordinator[Symbol.asyncDispose]()
      await s[Symbol.asyncDispose]()
    },
  }
}

test.concurrent('runs on one machine: at first, when a copy joins, and at each change', async () => {
  await using s = await setUp('g'.repeat(128))
  const first = s.scale("say('a' + n)")
  await s.untilOutput('a2')
  const second = s.scale("say('b' + n)")
  await s.untilOutput('a2;a2')
  await s.resize(5)
  await until('it has scaled three times', () => first.err[2])
  first.signal('SIGTERM')
  expect(await first.code).toBe(143)
  await s.untilOutput('b5')
  second.signal('SIGINT')
  expect(await second.code).toBe(130)
  expect(await s.output()).toBe('a2;a2;a5;b5;')
  expect(first.err[2]).toMatch(/^Scaled g+ to 5\.$/)
})

test.concurrent('retries with the newest number, and lets another machine try', async () => {
  await using s = await setUp()
  const failing = s.scale("say('a' + n); process.exit(5)")
  await s.untilOutput('a2')
  await s.resize(3)
  await s.untilOutput('a3')
  const other = s.scale("say('b' + n)")
  await s.untilOutput('b3')
  for (const run of [failing, other]) run.signal('SIGTERM')
  await Promise.all([failing.code, other.code])
  expect(failing.err[0]).toBe('Could not scale to 2, retrying: The command ended with 5.')
})

test.concurrent('stops a command that hangs, and retries even if it then exits with 0', async () => {
  await using s = await setUp()
  const script = 'trap "exit 0" TERM; sleep 10{desired} & wait'
  const run = s.begin(['group', 'scale', 'g', '--run-timeout', '200ms', '--', 'sh', '-c', script])
  await until('it has tried twice', () => run.err[1])
  run.signal('SIGTERM')
  expect(await run.code).toBe(143)
  expect(run.err[1]).toContain('retrying: The command has not exited within 200 ms.')
})

test.concurrent('stops the command when the lead is lost, and runs it again', async () => {
  await using s = await setUp()
  const body = `process.on('SIGTERM', () => { say('stopped'); process.exit(0) }); say(n); ${STAY}`
  const run = s.scale(body, '--ttl', '4s')
  await s.untilOutput('2;')
  const { leader } = (await s.t.api('GET /elections/g:scale')).body
  await s.run(['lease', 'revoke', String((leader as { lease: number }).lease)])
  await s.untilOutput('2;stopped;2;')
  run.signal('SIGTERM')
  expect(await run.code).toBe(143)
})

test.concurrent('waits while the group has lost its settings', async () => {
  await using s = await setUp()
  const run = s.scale('say(n)')
  await until('it has scaled', () => run.err[0])
  await s.run(['group', 'set', 'g', '--no-elastic'])
  expect(await until('it warns', () => run.err[1])).toContain(
    'waiting: The group "g" has no setting',
  )
  await s.resize(4)
  await s.untilOutput('2;4;')
  run.signal('SIGTERM')
  await run.code
})

test.concurrent('exits for a mistake in its line', async () => {
  await using s = await setUp()
  await s.run(['group', 'put', 'plain', '--count', '1'])
  for (const [line, code, message] of [
    ['g -- echo 3', 2, 'Put {desired} where'],
    ['g --run-timeout 0s -- echo {desired}', 2, '--run-timeout must be from'],
    ['plain -- echo {desired}', 2, 'rollcall group set plain --shards-per-member'],
    ['none -- echo {desired}', 3, 'rollcall group put'],
    ['g -- /none/such {desired}', 127, 'ENOENT'],
  ] as const) {
    const run = s.begin(['group', 'scale', ...line.split(' ')])
    expect([await run.code, run.err]).toEqual([code, [expect.stringContaining(message)]])
  }
})

test.concurrent('waits for a registry that is unreachable at its start', async () => {
  const server = `http://127.0.0.1:${await freePort()}`
  const run = begin(['group', 'scale', 'g', '--server', server, '--', 'echo', '{desired}'])
  expect(await until('it warns', () => run.err[0])).toContain('waiting: No registry server')
  run.signal('SIGTERM')
  expect(await run.code).toBe(143)
})
