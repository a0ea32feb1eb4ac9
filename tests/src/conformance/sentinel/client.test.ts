/** Sentinel's own client, from Maven Central, at a node with a token. Needs a JDK. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, freePort, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../../support/spawn-server.ts'
import { startSecuredNode } from '../secured-node.ts'
import { classPathOf, type Release } from './jars.ts'

const TOKEN = 'the-token-of-root'
/** The heartbeats name it, and nothing listens there. */
const COMMAND_PORT = await freePort()

const accessFor = (network: string) => `
principals:
  old-apps: { networks: [${network}], policies: [legacy] }
policies:
  legacy:
    - { area: services, prefix: '', env: infra.sentinel, may: write }
`

/** Returns what the client says about the answer. */
async function sendHeartbeat(release: Release, server: string, logs: string) {
  const settings = [
    `csp.sentinel.dashboard.server=${server}`,
    'csp.sentinel.heartbeat.client.ip=127.0.0.1',
    `csp.sentinel.log.dir=${logs}`,
    `csp.sentinel.api.port=${COMMAND_PORT}`,
    'project.name=shop',
  ]
  const source = join(import.meta.dirname, 'Heartbeat.java')
  const args = [...settings.map((one) => `-D${one}`), '-cp', await classPathOf(release), source]
  await using java = new Child({ program: 'java', args })
  await java.succeed()
  return java.stdout.at(-1)
}

test('with TLS, a current client needs https:// and no trust store, and an old one plain HTTP', async () => {
  await using one = await temporaryFolder()
  await using other = await temporaryFolder()
  await using strict = await startSecuredNode(one.path)
  await using both = await startSecuredNode(other.path, { args: ['--tls-allow-plain'] })
  for (const [release, server, isAccepted] of [
    ['current', strict.address, false],
    ['current', `https://${strict.address}`, true],
    ['old', `https://${strict.address}`, false],
    ['old', both.address, true],
    ['netty', `https://${strict.address}`, false],
    ['netty', both.address, true],
  ] as const) {
    const said = await sendHeartbeat(release, server, one.path)
    expect([release, server, said]).toEqual([release, server, `accepted: ${isAccepted}`])
  }
  for (const node of [strict, both])
    expect(await node.rollcall('sentinel', 'get', 'shop')).toMatchObject({
      machines: [{ id: `127.0.0.1:${COMMAND_PORT}`, healthy: true }],
    })
})

test('registers from an allowed network, and can do nothing else', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.yaml')
  await writeFile(file, accessFor('127.0.0.2'))
  await using node = await startServer({ args: ['--access', file], env: { ROLLCALL_TOKEN: TOKEN } })
  const beat = () => sendHeartbeat('current', node.http, folder.path)
  const machines = async (): Promise<unknown> => {
    const headers = { authorization: `Bearer ${TOKEN}` }
    return (await fetch(`${node.url}/app/shop/machines.json`, { headers })).json()
  }

  expect(await beat()).toBe('accepted: false')
  expect(await machines()).toMatchObject({ data: null })

  await writeFile(file, accessFor('127.0.0.1'))
  await until('the file is loaded', () =>
    node.stderr.find((line) => line.includes('loaded a changed file')),
  )
  expect(await beat()).toBe('accepted: true')
  expect(await machines()).toMatchObject({
    data: [{ ip: '127.0.0.1', port: COMMAND_PORT, healthy: true }],
  })

  for (const [method, path] of [
    ['GET', '/registry/v1/services/shop'],
    ['DELETE', '/registry/v1/services/shop/instances/a'],
    ['PUT', '/registry/v1/kv/a'],
    ['GET', '/registry/v1/namespaces'],
    ['GET', '/registry/v1/backup'],
    ['GET', '/metrics'],
  ] as const) {
    expect([path, (await fetch(node.url + path, { method })).status]).toEqual([path, 403])
  }
})
