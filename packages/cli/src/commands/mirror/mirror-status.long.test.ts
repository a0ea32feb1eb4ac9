import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { accessText } from '@rollcall/server/testing'
import { recordedStatus } from '../../testing/kubernetes/api-server.ts'
import { becomes, said, setUp } from '../../testing/kubernetes/mirror-set-up.ts'
import { standIn } from '../../testing/stand-in.ts'

const EXPORT = ['--only', 'from-rollcall', '--export', 'pay*,billing', '--into', 'machines']

/** The mirror may write the services with these prefixes. */
function accessFor(...prefixes: readonly string[]): string {
  const rule = (prefix: string) => ({ area: 'services', prefix, may: 'write' }) as const
  return accessText({ admin: [rule('')], mirror: prefixes.map(rule) })
}

function readyFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-ready-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return join(folder, 'ready')
}

test('replicas share an instance with their scope, which stays until --remove', async () => {
  const { start, once, instances } = await setUp()
  const file = readyFile()
  const replicas = [
    start(...EXPORT, '--ready-file', file),
    start('--export', 'billing,pay*', '--only', 'from-rollcall', '--into', 'machines'),
  ]
  await becomes(() => existsSync(file)).toBe(true)
  await becomes(() => instances('infra.mirror')).toHaveLength(1)
  for (const replica of replicas) replica.stop()
  await Promise.all(replicas.map(({ code }) => code))

  expect(await instances('infra.mirror')).toMatchObject([
    {
      status: 'up',
      metadata: {
        system: 'kubernetes',
        name: 'east',
        scope: '--only from-rollcall --export billing,pay* --into machines',
        'last-success': expect.stringMatching(/^\d{4}-.*Z$/),
      },
    },
  ])
  await once(...EXPORT, '--remove', '--dry-run')
  expect(await instances('infra.mirror')).toHaveLength(1)
  await once(...EXPORT, '--remove')
  expect(await instances('infra.mirror')).toEqual([])
})

test('a mirror that cannot read a side is down with the reason, and not ready', async () => {
  const { api, start, instances } = await setUp()
  const file = readyFile()
  api.interfere = () => recordedStatus('403')
  start('--ready-file', file)
  await becomes(() => instances('infra.mirror')).toMatchObject([
    { status: 'down', statusReason: expect.stringMatching(/^Cannot read Kubernetes.* 403/) },
  ])
  expect(existsSync(file)).toBe(false)

  api.interfere = () => undefined

  await becomes(() => instances('infra.mirror')).toMatchObject([{ status: 'up' }])
  expect(existsSync(file)).toBe(true)
})

test('a mirror that may not register itself says so, and works', async () => {
  const { start, register, endpoints } = await setUp(accessFor('billing'))
  const mirror = start(...EXPORT)
  await said(mirror, /will not notice if this mirror fails.*infra\.mirror.* 403/)

  await register('billing', 'a', 'http://198.51.100.101:80')

  await becomes(() => endpoints('billing')).toEqual(['198.51.100.101 true'])
})

test('the endpoints of a service stay while the token may not read it, also after a restart', async () => {
  const all = accessFor('billing', 'Pay', 'infra.mirror')
  const { registry, client, start, register, endpoints, instances } = await setUp(all)
  await register('billing', 'a', 'http://198.51.100.101:80')
  await register('Pay', 'a', 'http://198.51.100.102:80')
  const first = start(...EXPORT, '--keep', '0s')
  await becomes(() => first.out).toHaveLength(2)

  registry.t.accessFile?.write(accessFor('Pay', 'infra.mirror'))
  await said(first, /^Keeping the copies .* 403/)
  await client.cancel({ service: 'Pay', id: 'a' })
  await becomes(() => endpoints('pay')).toEqual([])
  first.stop()
  await first.code
  start(...EXPORT, '--keep', '0s')
  await becomes(() => instances('infra.mirror')).toMatchObject([{ status: 'down' }])
  expect(endpoints('billing')).toEqual(['198.51.100.101 true'])

  await client.cancel({ service: 'billing', id: 'a' })
  registry.t.accessFile?.write(all)
  await becomes(() => endpoints('billing')).toEqual([])
})

// The mirror reads Rollcall at /eureka and /nacos.
test.each([
  ['eureka', { applications: { application: [] } }],
  ['nacos', []],
])('the copies in %s stay while the token may not read their service', async (system, body) => {
  const { registry, register } = await setUp(accessFor('billing', 'cart'))
  await using other = await standIn(({ path }) => ({
    status: path.startsWith('/nacos/v3/') ? 404 : 200,
    body,
  }))
  await register('billing', 'a', 'http://198.51.100.101:80')
  await register('cart', 'a', 'http://198.51.100.102:80')
  const options = ['--only', 'from-rollcall', '--interval', '100ms', '--keep', '0s']
  const mirror = registry.begin(['mirror', system, other.url, ...options, '--token', 'mirror'])
  await becomes(() => mirror.out).toHaveLength(2)

  registry.t.accessFile?.write(accessFor('cart'))
  await said(mirror, /^Keeping the copies .* 403/)
  mirror.stop()

  expect(await mirror.code).toBe(0)
  expect(mirror.out.join()).not.toContain('remove')
})
