/**
 * Processes keep running while their installation is upgraded or removed. In the upgrade, every file
 * gets a content that fails.
 *
 * @module
 */

import {
  cpSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import * as modules from 'node:module'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { freePort, ROOT, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, instanceUrl } from '../support/http.ts'
import { COMMAND, runCli, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const INSTALLED = ['package.json', 'packages/cli/bin', 'deploy', 'dist']

async function install() {
  const temporary = await temporaryFolder()
  const folder = join(temporary.path, 'rollcall 0.8')
  const filter = (path: string) => !/\.map$|\/manual$/.test(path)
  for (const path of INSTALLED)
    cpSync(join(ROOT, path), join(folder, path), { recursive: true, filter })
  symlinkSync(join(ROOT, 'node_modules'), join(temporary.path, 'node_modules'))
  const upgrade = () => {
    renameSync(folder, `${folder}.old`)
    const paths = readdirSync(`${folder}.old`, { encoding: 'utf8', recursive: true })
    for (const path of paths.filter((one) => /\.\w+$/.test(one))) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), 'throw new Error("of the new release")')
    }
    rmSync(`${folder}.old`, { recursive: true })
  }
  return {
    command: join(folder, COMMAND),
    upgrade,
    remove: () => rmSync(folder, { recursive: true }),
    write(name: string, text: string) {
      writeFileSync(join(temporary.path, name), text)
      return join(temporary.path, name)
    },
    [Symbol.asyncDispose]: () => temporary[Symbol.asyncDispose](),
  }
}

test.for(['upgrade', 'remove'] as const)(
  'after the step %s, a node loads its libraries, its threads and its dashboard',
  async (step) => {
    await using it = await install()
    await using node = await startServer({ command: it.command })
    const run = (...args: string[]) => runCli([...args, '--server', node.url])
    const read = async (path: string) => (await fetch(`${node.url}${path}`)).text()

    it[step]()

    expect(await read('/registry/v1/search?mode=regex&q=(')).toContain('not a valid RE2 pattern')
    const schema = it.write('queue.json', '{"type":"object","required":["owner"]}')
    expect(await run('resource', 'describe', 'queue', '--schema', schema)).toMatchObject({
      code: 0,
    })
    await run('kv', 'syntax', 'set', 'config/')
    const forThread = `a: ${'x'.repeat(2_000)}\nb: [`
    expect((await run('kv', 'put', 'config/a.yaml', forThread)).stderr).toContain('not valid YAML')
    const [script] = /assets\/index-[\w-]+\.js/.exec(await read('/ui/')) ?? []
    expect(await read(`/ui/${script}`)).toContain('#root')
    expect(await read('/openapi.json')).toContain('/registry/v1/services')
    expect(await node.stop()).toEqual({ code: 0, signal: null })
  },
)

test('after an upgrade, a node with a monitoring agent that holds a port keeps answering', async () => {
  await using it = await install()
  const listen = `require('net').createServer().listen(${await freePort()}, '127.0.0.1').unref()`
  const env = { NODE_OPTIONS: `--require ${it.write('monitor.cjs', listen)}` }
  await using node = await startServer({ command: it.command, env })

  it.upgrade()

  // Node.js 20 cannot load a chunk from the archive without running that agent again.
  const { status } = await call(`${node.url}/openapi.json`)
  expect(status).toBe('registerHooks' in modules ? 200 : 500)
  expect(await node.stop()).toEqual({ code: 0, signal: null })
})

test('after an upgrade, an agent reads its first rule with a pattern, and stops in order', async () => {
  await using it = await install()
  await using node = await startServer()
  const config = it.write('agent.yaml', 'rules: []')
  const args = ['agent', '--config', config, '--server', node.url]
  await using agent = startCli(args, {}, { command: it.command })
  const statusOf = async (service: string, id: string) =>
    (await call(instanceUrl(node.url, service, id))).status
  await until('the machine is registered', async () =>
    (await statusOf('infra.machine', hostname())) === 200 ? true : undefined,
  )

  it.upgrade()
  const { port } = new URL(node.url)
  it.write('agent.yaml', `rules:\n  - { match: { port: ${port}, command: '*' }, name: late }`)
  agent.signal('SIGHUP')

  await until('the rule applies', async () =>
    (await statusOf('late', `${hostname()}:${port}`)) === 200 ? true : undefined,
  )
  expect(await agent.stop()).toEqual({ code: 0, signal: null })
  expect(await statusOf('infra.machine', hostname())).toBe(404)
})
