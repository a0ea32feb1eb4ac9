import { EventEmitter } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { silentLog, systemClock, type LogFields } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { ProcessTable, sendSignal } from './process-table.ts'
import { Supervisor, type CommandOptions, type SupervisorOptions } from './supervisor.ts'

/** Says its pid, and each signal. After SIGTERM it needs a moment, and a program, to clean up. */
const PROGRAM = `trap 'echo TERM >> "$LOG"; sleep 0.1 && echo clean >> "$LOG"; exit' TERM
[ "$1" ] && trap '' TERM
echo "pid $$" >> "$LOG"
while :; do sleep 100 & wait; done`
const STUBBORN = 'sh "$PROGRAM" stubborn'

function setUp(options: Partial<SupervisorOptions> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-supervisor-'))
  const env = {
    PATH: process.env['PATH'],
    LOG: join(folder, 'log'),
    PROGRAM: join(folder, 'program'),
    ROLLCALL_TOKEN: 'token',
    ROLLCALL_CLUSTER_SECRET: 'new',
    ROLLCALL_OLD_CLUSTER_SECRET: 'old',
  }
  writeFileSync(env.PROGRAM, PROGRAM)
  writeFileSync(env.LOG, '')
  const warnings: string[] = []
  const warn = ({ reason }: LogFields, message: string) => {
    warnings.push(`${message}: ${String(reason)}`)
  }
  const signals = new EventEmitter()
  const own = {
    signals,
    hasTerminal: () => false,
    writeInBackground: () => {},
    entry: '/dev/null',
  }
  const supervisor = new Supervisor({ env, own }, { log: { ...silentLog, warn }, ...options })
  const lines = () => readFileSync(env.LOG, 'utf8').split('\n').slice(0, -1)
  const pids = () =>
    lines().flatMap((line) => (line.startsWith('pid ') ? Number(line.slice(4)) : []))
  return {
    supervisor,
    warnings,
    pids,
    said: () => lines().filter((line) => !line.startsWith('pid ')),
    run: (script: string, more?: CommandOptions) => supervisor.run(['sh', '-c', script], more),
    signal: (name: string) => signals.emit(name, name),
    untilStarted: (count = 1) => until(`${count} run`, () => pids().length === count || undefined),
    running: async () =>
      (await new ProcessTable().next()).filter(({ pid }) => pids().includes(pid)).length,
    [Symbol.dispose]() {
      supervisor[Symbol.dispose]()
      rmSync(folder, { recursive: true })
    },
  }
}

function held(marginMs: number) {
  const [stop, lost] = [new AbortController(), new AbortController()]
  return { stop, lost, held: { signal: stop.signal, lost: lost.signal, marginMs } }
}

test.each([
  ['in the foreground', 'sh "$PROGRAM"; true'],
  ['in the background', 'sh "$PROGRAM" & wait'],
  ['whose parent has ended', '(sh "$PROGRAM" &); sleep 100'],
  ['in a session of its own', '(setsid sh "$PROGRAM" &); sleep 100'],
  ['without the environment', '(env -i "LOG=$LOG" "PATH=$PATH" sh "$PROGRAM" &); sleep 100'],
  ['without both', 'setsid env -i "LOG=$LOG" "PATH=$PATH" sh "$PROGRAM" & wait'],
])('a stop reaches a program %s once, and lets it clean up', async (_, script) => {
  using s = setUp()
  const exit = s.run(script)
  await s.untilStarted()
  s.signal('SIGTERM')
  expect(await exit).toMatchObject({ code: 143 })
  expect([s.said(), await s.running(), s.warnings]).toEqual([['TERM', 'clean'], 0, []])
})

test('a signal to all processes arrives once, also if it ends the command before it gets here', async () => {
  const children = async () =>
    (await new ProcessTable().next()).flatMap((row) => (row.parent === process.pid ? row.pid : []))
  const earlier = await children()
  using s = setUp()
  const onExit = () => systemClock.after(50, () => s.signal('SIGTERM'))
  const exit = s.run('sh "$PROGRAM"; true', { onExit })
  await s.untilStarted()
  const started = (await children()).filter((pid) => !earlier.includes(pid))
  for (const group of started) sendSignal(-group, 'SIGTERM')
  expect(await exit).toMatchObject({ code: 143 })
  expect([s.said(), s.supervisor.stopCode]).toEqual([['TERM', 'clean'], 143])
})

test('kills what has not ended after the grace, and says so', async () => {
  using s = setUp({ graceMs: 100 })
  const { stop, ...options } = held(60_000)
  const exit = s.run(`setsid ${STUBBORN} & ${STUBBORN}; true`, options)
  await s.untilStarted(2)
  stop.abort()
  await exit
  expect(await s.running()).toBe(0)
  expect(s.warnings).toEqual([expect.stringMatching(/^killing the command: .* within 100 ms/)])
})

test('the margin ends a longer grace that has begun', async () => {
  using s = setUp({ graceMs: 3_600_000 })
  const { lost, ...options } = held(600)
  const exit = s.run(`${STUBBORN}; true`, options)
  await s.untilStarted()
  s.signal('SIGTERM')
  await until('it stops', () => s.supervisor.stopping.aborted || undefined)
  lost.abort()
  await exit
  expect(await s.running()).toBe(0)
  expect(s.warnings).toEqual([expect.stringMatching(/has lost what it held, and had 100 ms/)])
})

test('stopping one command leaves the others alone, and so does its "kill 0"', async () => {
  using s = setUp()
  const { stop, ...options } = held(60_000)
  const other = s.run('sh "$PROGRAM"; true')
  const stopped = s.run('sh "$PROGRAM"; true', options)
  await s.untilStarted(2)
  stop.abort()
  await stopped
  expect(await s.run('kill 0')).toMatchObject({ code: 143 })
  expect([await s.running(), s.supervisor.stopCode]).toEqual([1, undefined])
  s.signal('SIGTERM')
  await other
})

test('a daemon survives a command that ends by itself, with a warning', async () => {
  using s = setUp()
  const exit = await s.run('sleep 100 >/dev/null 2>&1 & echo "pid $!" >> "$LOG"; exit 3')
  const [pid = 0] = s.pids()
  expect([exit.code, await s.running()]).toEqual([3, 1])
  expect(s.warnings).toEqual([expect.stringMatching(`left processes running: \\w+ \\(${pid}\\)`)])
  sendSignal(pid, 'SIGKILL')
})

test('stops the program of a script that was killed', async () => {
  using s = setUp()
  const exit = s.run('sh "$PROGRAM" & until grep -q pid "$LOG"; do sleep 0.01; done; kill -9 $$')
  expect(await exit).toMatchObject({ code: 137 })
  expect([s.said(), await s.running()]).toEqual([['TERM', 'clean'], 0])
})

test('a program that ignores SIGINT, as those in the background do, receives SIGTERM', async () => {
  using s = setUp()
  const exit = s.run('sh "$PROGRAM" & wait')
  await s.untilStarted()
  s.signal('SIGINT')
  expect(await exit).toMatchObject({ code: 130 })
  expect(s.said()).toEqual(['TERM', 'clean'])
})

test('a command that ignores the signal receives SIGTERM instead', async () => {
  using s = setUp()
  const exit = s.run('trap "" QUIT; sh "$PROGRAM"; true')
  await s.untilStarted()
  s.signal('SIGQUIT')
  expect([(await exit).code, s.said()]).toEqual([143, ['TERM', 'clean']])
})

test.each(['HUP', 'USR1', 'USR2'])(
  'SIG%s goes to the command alone, and is no stop',
  async (name) => {
    let stops = 0
    using s = setUp({ beforeStop: async () => void (stops += 1) })
    const exit = s.run(
      `trap 'echo reload >> "$LOG"' ${name}; sh "$PROGRAM" & while :; do wait; done`,
    )
    await s.untilStarted()
    s.signal(`SIG${name}`)
    await until('it reloads', () => s.said().length > 0 || undefined)
    expect([stops, s.supervisor.stopCode, await s.running()]).toEqual([0, undefined, 1])
    s.signal('SIGTERM')
    await exit
    expect([stops, s.said()]).toEqual([1, ['reload', 'TERM', 'clean']])
  },
)

test('SIGHUP is a stop if the command dies of it, and nothing without a command', async () => {
  using s = setUp()
  s.signal('SIGHUP')
  expect(await s.run('exit 5')).toEqual({ code: 5 })
  const exit = s.run('sh "$PROGRAM"; true')
  await s.untilStarted()
  s.signal('SIGHUP')
  await exit
  expect([s.supervisor.stopCode, s.said()]).toEqual([129, ['TERM', 'clean']])
})

test('starts nothing after it was told to stop', async () => {
  using s = setUp()
  s.signal('SIGTERM')
  expect(await s.run('echo started >> "$LOG"')).toEqual({ code: 143 })
  expect(s.said()).toEqual([])
})

test('lets timers run between starts, and starts no command that has lost its shard', async () => {
  using s = setUp()
  const { stop, ...options } = held(60_000)
  const starts = ['a', 'b', 'c'].map((name) =>
    s.run(`echo ${name} >> "$LOG"`, name === 'c' ? options : {}),
  )
  systemClock.after(0, () => stop.abort())
  await Promise.all(starts)
  expect(s.said().toSorted()).toEqual(['a', 'b'])
})

test('a command inherits the token, but no secret of the nodes', async () => {
  using s = setUp()
  await s.run('env | grep ^ROLLCALL_ >> "$LOG"')
  expect(s.said()).toEqual(['ROLLCALL_TOKEN=token'])
})

test.each([
  [['no-such-command'], 127, 'not found'],
  [['/dev/null'], 126, 'not executable'],
  [['true', 'a\0b'], 126, 'null bytes'],
])('says why %j cannot be started', async (words, code, reason) => {
  using s = setUp()
  const exit = await s.supervisor.run(words)
  expect(exit).toMatchObject({ code, startError: expect.stringContaining(reason) })
})
