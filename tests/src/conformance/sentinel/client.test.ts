/** Sentinel's own client, from Maven Central, at a node with a token. Needs a JDK. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { startServer } from '../../support/spawn-server.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { classPathOf } from './jars.ts'

const TOKEN = 'the-token-of-root'

const accessFor = (network: string) => `
principals:
  old-apps: { networks: [${network}], policies: [legacy] }
policies:
  legacy:
    - { area: services, prefix: '', env: infra.sentinel, may: write }
`

test('registers from an allowed network, and can do nothing else', async () => {
  await using folder = await temporaryFolder()
  const classPath = await classPathOf('current')
  const file = join(folder.path, 'access.yaml')
  await writeFile(file, accessFor('127.0.0.2'))
  await using node = await startServer({ args: ['--access', file], env: { ROLLCALL_TOKEN: TOKEN } })
  const beat = async () => {
    const settings = [
      `csp.sentinel.dashboard.server=${node.http}`,
      'csp.sentinel.heartbeat.client.ip=127.0.0.1',
      `csp.sentinel.log.dir=${folder.path}`,
      'project.name=shop',
    ]
    const source = join(import.meta.dirname, 'Heartbeat.java')
    const args = [...settings.map((one) => `-D${one}`), '-cp', classPath, source]
    await using java = new Child({ program: 'java', args })
    await java.succeed()
    return java.stdout.at(-1)
  }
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
  expect(await machines()).toMatchObject({ data: [{ ip: '127.0.0.1', port: 8719, healthy: true }] })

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
