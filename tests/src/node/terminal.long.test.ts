/**
 * A command under `rollcall lock` in a terminal, and signals to a whole group of processes.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { descendantsOf, runs, sendSignal } from '../support/processes.ts'
import { COMMAND, startCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

/** Says each signal, and ends after it has answered the line "bye". */
const PROGRAM = `
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => console.log('got ' + name))
console.log('runs ' + process.pid + ' under ' + process.argv[2] + '.')
setInterval(() => {}, 1000)
process.stdin.on('error', () => {}).on('data', (line) => {
  console.log('read ' + line)
  if (String(line).startsWith('bye')) process.exit(7)
})`

let node: Server
let program = ''
beforeAll(async () => {
  node = await startServer()
  program = join(node.data, 'program.cjs')
  writeFileSync(program, PROGRAM)
})
afterAll(() => node[Symbol.asyncDispose]())

/** `script` of util-linux provides the terminal. */
function inTerminal(name: string, script: string) {
  const line = `exec "$NODE" ${COMMAND} lock ${name} --grace 1s -- sh -c "$SCRIPT"`
  const env = { PATH: process.env['PATH'], ROLLCALL_SERVER: node.url, NODE: process.execPath }
  const terminal = spawn('script', ['-qec', line, '/dev/null'], {
    cwd: ROOT,
    env: { ...env, PROGRAM: program, SCRIPT: script },
  })
  let text = ''
  terminal.stdout.on('data', (bytes: Buffer) => (text += bytes.toString()))
  const shown = (pattern: RegExp) =>
    until(`it shows ${pattern}`, () => pattern.exec(text) ?? undefined)
  return {
    shown,
    ended: once(terminal, 'exit'),
    type: (keys: string) => terminal.stdin.write(keys),
    signals: () => text.match(/got \w+/g),
    pids: async () => (await shown(/runs (\d+) under (\d+)\./)).slice(1).map(Number),
    [Symbol.dispose]: () => terminal.kill('SIGKILL'),
  }
}

test('prompts, input and the exit code work, and each SIGINT arrives once', async () => {
  const script = 'read -r word </dev/tty; echo "prompted $word"; exec "$NODE" "$PROGRAM" $PPID'
  using terminal = inTerminal('keys', script)
  terminal.type('secret\n')
  await terminal.shown(/prompted secret/)
  const [, wrapper = 0] = await terminal.pids()
  terminal.type('\x03')
  await terminal.shown(/got SIGINT/)
  // Signals are passed on in their order, so this one follows a second SIGINT, if there is one.
  sendSignal(wrapper, 'SIGHUP')
  await terminal.shown(/got SIGHUP/)
  terminal.type('bye\n')
  expect(await terminal.ended).toEqual([7, null])
  expect(terminal.signals()).toEqual(['got SIGINT', 'got SIGHUP'])
})

test.each([
  ['the wrapper', 1],
  ['its group', -1],
])('in a terminal, SIGTERM to %s arrives once, also in another session', async (_, sign) => {
  const script = '"$NODE" "$PROGRAM" $PPID </dev/null & setsid "$NODE" "$PROGRAM" $PPID </dev/null'
  using terminal = inTerminal(`term${sign}`, `${script}; true`)
  const [, wrapper = 0] = await terminal.pids()
  await terminal.shown(/runs[^]*runs/)
  sendSignal(sign * wrapper, 'SIGTERM')
  expect(await terminal.ended).toEqual([143, null])
  expect(terminal.signals()).toEqual(['got SIGTERM', 'got SIGTERM'])
})

test('the program ends when the terminal closes, or the group gets SIGKILL', async () => {
  const script = '(setsid "$NODE" "$PROGRAM" $PPID </dev/null &); sleep 600'
  using closed = inTerminal('closed', script)
  using killed = inTerminal('killed', script)
  const [[one = 0, wrapper = 0], [other = 0, group = 0]] = [
    await closed.pids(),
    await killed.pids(),
  ]
  closed[Symbol.dispose]()
  sendSignal(-group, 'SIGKILL')
  await until('all have ended', () => ![one, wrapper, other].some(runs) || undefined)
  expect(await (await fetch(`${node.url}/registry/v1/locks/closed`)).json()).toMatchObject({
    owner: null,
  })
})

test('SIGTERM to every process, as systemd sends it, arrives once', async () => {
  const words = ['lock', 'unit', '--grace', '1s', '--', process.execPath, program]
  await using wrapper = startCli(words, { ROLLCALL_SERVER: node.url })
  await wrapper.line('that it runs', (line) => line.startsWith('runs') || undefined)
  for (const pid of [wrapper.pid, ...descendantsOf(wrapper.pid)]) sendSignal(pid, 'SIGTERM')
  expect(await wrapper.waitForEnd()).toMatchObject({ code: 137 })
  expect(wrapper.stdout.slice(1)).toEqual(['got SIGTERM'])
})
