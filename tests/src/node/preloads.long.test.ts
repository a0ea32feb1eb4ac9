/**
 * A module that is preloaded into a node, such as a monitoring agent, runs in none of its threads.
 *
 * @module
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import { Child, freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { NacosClient } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { call } from '../support/http.ts'
import { COMMAND } from '../support/run-cli.ts'

/** Makes a file so long that a thread parses it. */
const PADDING = '# padding\n'.repeat(1_000)
const ACCESS = `${PADDING}principals: { local: { networks: [127.0.0.0/8], policies: [operator] } }`
/** Options of V8, of the process and of threads. A thread refuses a list with the first two kinds. */
const OTHER_OPTIONS = [
  '--max-old-space-size=512',
  '--use-openssl-ca',
  '--dns-result-order=ipv4first',
]

const agentAt = (port: number): string => `
const { isMainThread } = require('node:worker_threads')
require('node:fs').appendFileSync(__dirname + '/runs', isMainThread ? 'main ' : 'thread ')
require('node:net').createServer().listen(${port}, '127.0.0.1').unref()`

test.for([
  ['--require', 'NODE_OPTIONS'],
  ['--import', 'NODE_OPTIONS'],
  ['--require', 'the command line'],
  ['--import', 'the command line'],
] as const)(
  'a preloaded module that opens a port runs in no thread: %s in %s',
  async ([option, place]) => {
    await using folder = await temporaryFolder()
    const pathOf = (name: string) => join(folder.path, name)
    const [http, port] = [`127.0.0.1:${await freePort()}`, await freePort()]
    writeFileSync(pathOf('agent.cjs'), agentAt(await freePort()))
    writeFileSync(pathOf('access.yaml'), ACCESS, { mode: 0o600 })
    const options = [option, pathOf('agent.cjs'), ...OTHER_OPTIONS]
    const threads = ['--nacos-grpc', `127.0.0.1:${port}`, '--access', pathOf('access.yaml')]
    const args = [COMMAND, 'server', '--http', http, '--data', pathOf('data'), ...threads]
    await using node = new Child(
      place === 'NODE_OPTIONS'
        ? { args, env: { NODE_OPTIONS: options.join(' ') } }
        : { args: [...options, ...args] },
    )
    await node.line('where it listens', (line) => line.startsWith('listening on') || undefined)
    await until(
      'the node is ready',
      async () => (await call(`http://${http}/readyz`)).status === 200 || undefined,
    )

    await using _nacos = await NacosClient.connect({ port })
    await using client = new RollcallClient({ servers: [`http://${http}`] })
    await client.kv.syntax.set('checked/')
    await client.kv.put('checked/app.yaml', `${PADDING}a: 1`)

    expect(readFileSync(pathOf('runs'), 'utf8')).toMatch(/^(main )+$/)
  },
)
