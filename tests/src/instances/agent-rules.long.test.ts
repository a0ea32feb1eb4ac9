/**
 * The agent finds unchanged programs by rules, and checks them.
 *
 * @module
 */

import { rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { RollcallClient } from '@rollcall/client'
import type { Instance, ServiceView } from '@rollcall/protocol'
import { deferred } from '@rollcall/runtime'
import { Child, freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startHttpProxy } from '../support/http-proxy.ts'
import { serviceUrl } from '../support/http.ts'
import { runCli, startCli } from '../support/run-cli.ts'
import { startServer } from '../support/spawn-server.ts'

const WEB = `require('http').createServer((_, response) => response.end())
  .listen(0, '127.0.0.1', function () { console.log(this.address().port) })`
const CHECK = "{ target: 'http:/health', interval: 1s, timeout: 1s, failures: 1 }"

/** A service without instances is not found. */
async function read(url: string) {
  return (await (await fetch(url)).json()) as Partial<ServiceView>
}

async function startWeb(...args: readonly string[]) {
  const child = new Child({ args: ['-e', WEB, ...args] })
  const port = await child.line('its port', (line) => Number(line))
  return Object.assign(child, { port })
}

/**
 * The agent reads a renamed instance while it cancels it, and can warn only if the read arrives first.
 * So this proxy delays cancels until the instance with this port has been read.
 */
function delayCancels(target: string, port: number) {
  const wasRead = deferred()
  return startHttpProxy({
    route: async ({ method, url = '' }) => {
      if (method === 'DELETE') await wasRead.promise
      return target + url
    },
    onAnswer: ({ method, url = '' }) => {
      if (method === 'GET' && new RegExp(`/instances/.*${port}`).test(url)) wasRead.resolve()
    },
  })
}

test('finds two programs by a rule, and takes the one that hangs out of the traffic', async () => {
  await using folder = await temporaryFolder()
  await using server = await startServer()
  await using first = await startWeb(folder.path)
  await using second = await startWeb(folder.path)
  await using third = await startWeb()
  await using client = new RollcallClient({ servers: [server.url] })
  const env = { ROLLCALL_SERVER: server.url }
  const config = join(folder.path, 'agent.yaml')
  const write = async (name: string) => {
    const rule = `{ match: { command: '*${folder.path}' }, name: ${name}, checks: [${CHECK}] }`
    await writeFile(`${config}.new`, `rules:\n  - ${rule}\n  - { match: { port: 1 } }\n`)
    await rename(`${config}.new`, config)
  }
  const untilIs = (service: string, ...statuses: readonly string[]) =>
    until(`${service} is ${statuses.join()}`, async () => {
      const { instances = [] } = await read(serviceUrl(server.url, service))
      const isIt =
        instances
          .map(({ status }) => status)
          .sort()
          .join() === statuses.join()
      return isIt ? instances : undefined
    })
  const ofSecond = (instances: readonly Instance[]) =>
    instances.find(({ id }) => id.endsWith(`:${second.port}`)) as Instance

  await write('shop')
  await client.resources.replace({ type: 'agent-rule', ns: 'pool' }, [
    { properties: { match: `port: [${first.port}, ${third.port}]`, name: 'fleet', checks: 'tcp' } },
    { properties: { match: '{}', ignore: 'true' } },
  ])
  const proxy = await delayCancels(server.url, second.port)
  await using agent = startCli(['agent', '--config', config, '--server', proxy])
  const { id } = ofSecond(await untilIs('shop', 'up', 'up'))
  expect(await untilIs('fleet', 'up')).toMatchObject([
    { addresses: [`tcp://127.0.0.1:${third.port}`] },
  ])

  second.signal('SIGSTOP')
  expect(ofSecond(await untilIs('shop', 'down', 'up')).statusReason).toContain('timeout after 1 s')
  expect((await runCli(['explain', 'shop', id], env)).stdout).toContain('timeout after 1 s')

  await client.patch({ service: 'shop', id }, { statusOverride: 'out_of_service' })
  await write('infra.shop')
  second.signal('SIGCONT')
  await until('the check passes', () => agent.stdout.find((line) => line.endsWith(' is up')))
  await until('the mistake is named', () =>
    agent.stderr.find((line) => line.includes('agent.yaml:2: ')),
  )
  await untilIs('shop', 'out_of_service', 'up')

  await write('store')
  await untilIs('store', 'up', 'up')
  await untilIs('shop')
  expect(agent.stderr).toEqual([
    expect.stringContaining('agent.yaml:2: '),
    expect.stringContaining('Renamed a drained listener'),
  ])
  // Nothing has ever had a default name.
  const names = agent.stdout.flatMap((line) => /^(?:[-+~] )?(\S+) +\S+:\d+ /.exec(line)?.[1] ?? [])
  expect(new Set(names)).toEqual(new Set(['shop', 'fleet', 'store']))

  const nowhere = `http://127.0.0.1:${await freePort()}`
  const dry = await runCli(['agent', '--dry-run', '--config', config, '--server', nowhere])
  expect(dry.stdout).toMatch(
    new RegExp(`:${first.port} +${first.pid} .*agent.yaml:2 +store +http:/health`),
  )
  expect(dry.stdout).toContain(`Rules that match no listener: ${config}:3\n`)
  expect(dry.stdout).toContain('The namespace rules are not included')
  expect(dry.code).toBe(0)
})
