/**
 * The signals of the shipped units, and a closed terminal.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { createServer, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { API_BASE, type ChangeEvent, type ServiceView } from '@rollcall/protocol'
import { freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { unitSetting } from '../support/deployments.ts'
import { callJson, serviceUrl } from '../support/http.ts'
import { runs, sendSignal } from '../support/processes.ts'
import { COMMAND, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'
import { EventStream } from '../support/sse.ts'

const [RESTART] = unitSetting('rollcall-agent.service', 'RestartKillSignal') as [NodeJS.Signals]

async function listen() {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(
    0,
    '127.0.0.1',
  )
  await once(server, 'listening')
  return Object.assign(server, { port: (server.address() as AddressInfo).port })
}

test('reloads, a new token and a restart of the agent take no instance out of the traffic', async () => {
  await using folder = await temporaryFolder()
  const file = async (name: string, text: string) => {
    await writeFile(join(folder.path, name), text)
    return join(folder.path, name)
  }
  const access = (...tokens: readonly string[]) => {
    const hashes = tokens.map((one) => `sha256:${createHash('sha256').update(one).digest('hex')}`)
    const agents = `agents: { tokens: ${JSON.stringify(hashes)}, policies: [agent] }`
    const local = 'local: { networks: [127.0.0.1], policies: [reader] }'
    return file('access.yaml', `principals:\n  ${agents}\n  ${local}\n`)
  }
  await using server = await startServer({ args: ['--access', await access('first', 'second')] })
  await using stays = await listen()
  const ends = await listen()
  const config = await file(
    'agent.yaml',
    `rules:
      - { match: { port: [${stays.port}, ${ends.port}] }, name: shop, ttl: 1h, checks: [tcp] }
      - { match: {}, ignore: true }`,
  )
  const env = { ROLLCALL_SERVER: server.url, ROLLCALL_TOKEN_FILE: await file('token', 'first\n') }
  const untilUp = (count: number) =>
    until(`${count} are up`, async () => {
      const { instances } = await callJson<ServiceView>(serviceUrl(server.url, 'shop'))
      return instances.filter(({ status }) => status === 'up').length === count || undefined
    })
  await using first = startCli(['agent', '--config', config], env)
  await untilUp(2)
  const watched = `${server.url}${API_BASE}/watch?service=shop&service=infra.machine`
  await using watch = await EventStream.open(watched)

  await file('token', 'second\n')
  await access('second')
  server.child.signal('SIGHUP')
  first.signal('SIGHUP')
  for (const message of ['"reloaded"', '"loaded a changed file"']) {
    await until(message, () => server.stderr.find((line) => line.includes(message)))
  }
  ends.close()
  await untilUp(1)
  ends.listen(ends.port, '127.0.0.1')
  await untilUp(2)

  expect(await first.stop(RESTART)).toMatchObject({ code: 0 })
  await untilUp(2)
  ends.close()
  await using second = startCli(['agent', '--config', config], env)
  await untilUp(1)
  await second.line('its table', (line) => line === 'Look at:' || undefined)
  const changes = () =>
    watch.events.flatMap(({ event, data }) => (event === 'change' ? [data as ChangeEvent] : []))
  const removed = () => changes().flatMap((change) => change.removed.map(({ id }) => id))
  await until('both removals', () => removed()[1])
  expect(removed()).toEqual(Array(2).fill(expect.stringContaining(`:${ends.port}`)))
  expect(
    changes().flatMap(({ upserted }) => upserted.filter(({ status }) => status !== 'up')),
  ).toEqual([])

  expect(await second.stop('SIGTERM')).toMatchObject({ code: 0 })
  await until('the machine and its service have left', () => removed()[3])
  expect(first.stderr.concat(second.stderr)).toEqual([])
})

test('a node in a terminal reloads at SIGHUP, and stops when the terminal closes', async () => {
  await using folder = await temporaryFolder()
  const options = `--http 127.0.0.1:${await freePort()} --data ${folder.path}`
  const line = `echo "pid $$."; exec "$NODE" ${COMMAND} server ${options}`
  // `script` of util-linux provides the terminal.
  const terminal = spawn('script', ['-qec', line, '/dev/null'], {
    cwd: ROOT,
    env: { PATH: process.env['PATH'], NODE: process.execPath },
  })
  onTestFinished(() => void terminal.kill('SIGKILL'))
  let text = ''
  terminal.stdout.on('data', (bytes: Buffer) => (text += bytes.toString()))
  const shown = (pattern: RegExp) => until(`${pattern}`, () => pattern.exec(text) ?? undefined)
  const pid = Number((await shown(/pid (\d+)\./))[1])
  await shown(/listening on/)
  sendSignal(pid, 'SIGHUP')
  await shown(/"reloaded"/)
  terminal.kill('SIGKILL')
  await until('the node has ended', () => !runs(pid) || undefined)
  expect(existsSync(join(folder.path, 'instances.ndjson'))).toBe(true)
})
