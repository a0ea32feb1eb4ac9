/** `rollcall mirror kubernetes` as the pod of the chart, and with the DNS server of a cluster. */

import { Resolver } from 'node:dns/promises'
import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Child, freePort, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { problemsOf, scenesOfFile, servicesIn, untilEqual, type Service } from './mirror-scene.ts'

const setUp = scenesOfFile()

test('with the arguments of the chart, it finds the API server and the account of its pod', async () => {
  await using scene = await setUp('pod', { readsAll: true })
  await using run = await temporaryFolder()
  const account = join(run.path, 'secrets/kubernetes.io/serviceaccount')
  await mkdir(account, { recursive: true })
  await copyFile(scene.tokenFile, join(account, 'token'))
  await copyFile(scene.api.ca, join(account, 'ca.crt'))
  await scene.addApp('orders')
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')
  const { hostname, port } = new URL(scene.api.url)

  // Only this process sees the mount.
  const mounted = [
    '--mount',
    'sh',
    '-c',
    'mount --no-mtab --bind "$0" /var/run && exec "$@"',
    run.path,
  ]
  await using mirror = new Child({
    program: 'unshare',
    args: [...mounted, process.execPath, COMMAND, ...scene.wordsOfChart],
    env: {
      KUBERNETES_SERVICE_HOST: hostname,
      KUBERNETES_SERVICE_PORT: port,
      ROLLCALL_SERVER: scene.node.url,
    },
  })

  await scene.untilListed('orders', ['orders-1 up'])
  await scene.untilExported('billing', ['192.0.2.1 8080'])
  expect(problemsOf(mirror)).toEqual([])
  expect(await mirror.stop()).toMatchObject({ code: 0 })
})

test('CoreDNS resolves an exported Service, its port and its instances', async () => {
  await using scene = await setUp('dns')
  // At 127.0.0.1, the UDP port is the lock of `freePort`.
  const port = await freePort()
  const corefile = join(scene.plane.folder, 'Corefile')
  const plugin = `kubernetes cluster.local {\nkubeconfig ${scene.api.kubeconfig} test\n}`
  await writeFile(corefile, `cluster.local:${port} {\nbind 127.0.0.2\n${plugin}\n}\n`)
  await using _dns = new Child({
    program: (await findProgram('coredns')).path,
    args: ['-conf', corefile],
  })
  const resolver = new Resolver({ timeout: 1_000, tries: 1 })
  resolver.setServers([`127.0.0.2:${port}`])
  await scene.register('billing', 'a', 'http://192.0.2.1:8080')

  scene.startMirror(...scene.exporting('billing'))

  await scene.untilExported('billing', ['192.0.2.1 8080'])
  const { spec } = await scene.api.call<Service>(`${servicesIn(scene.into)}/billing`)
  const name = `billing.${scene.into}.svc.cluster.local`
  await untilEqual(name, () => resolver.resolve4(name), [spec.clusterIP])
  expect(await resolver.resolveSrv(`_http._tcp.${name}`)).toMatchObject([{ name, port: 8080 }])
  await untilEqual('the instance', () => resolver.resolve4(`192-0-2-1.${name}`), ['192.0.2.1'])
})
