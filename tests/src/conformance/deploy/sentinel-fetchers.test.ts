/**
 * The unit and the manifest of the fetchers run with their own arguments and variables, and with the
 * rights of the manual. Only their paths and addresses are replaced.
 *
 * @module
 */

import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SentinelHistory } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Child, freePort, ROOT, StandIn, until } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findProgram } from '../../../../bench/src/tools/conda.ts'
import { fetcherManifest, fetcherPod, unitSetting } from '../../support/deployments.ts'
import { runCliJson, startCli } from '../../support/run-cli.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { startApiServer, type ApiServer } from '../kubernetes/api-server.ts'
import { run } from '../programs.ts'
import { startSecuredNode, type AccessEntries } from '../secured-node.ts'

const UNIT = 'rollcall-sentinel-fetch.service'
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'
const DEPLOYMENTS = '/apis/apps/v1/namespaces/rollcall/deployments'
/** Each try starts a process. */
const SLOWLY = { everyMs: 500 }
/** It may have to download `kube-apiserver`. */
const WITHIN_MS = 600_000

/** Starts a node, and a machine that has passed 7 calls a minute ago. */
async function setUp(folder: string) {
  const manual = await readFile(join(ROOT, 'docs/reference/deploy.md'), 'utf8')
  const { policies = {} } = parse(/```yaml\n(.*?)```/s.exec(manual)?.[1] ?? '') as AccessEntries
  const made = await runCliJson<{ token: string; hash: string }>(
    ['access', 'token', 'fetchers'],
    {},
  )
  const principals = { fetchers: { tokens: [made.hash], policies: ['fetchers'] } }
  const [store, config] = [join(folder, 'store'), join(folder, 'config')]
  for (const path of [store, config]) await mkdir(path)
  const args = ['--sentinel-store', store]
  const node = await startSecuredNode(folder, { access: { principals, policies }, args })
  await writeFile(join(config, 'token'), made.token)
  await copyFile(node.ca, join(config, 'ca.crt'))
  const atMs = Math.floor(systemClock.wallMs() / 1_000) * 1_000 - 60_000
  const machine = await StandIn.open(({ path, query }, response) => {
    const log = Number(query['startTime']) <= atMs ? `${atMs}|checkout|7|0|7|0|1|0|0|0\n` : ''
    response.end(path === '/metric' ? log : '[]')
  })
  const beat = `https://${node.address}/registry/machine?app=shop&ip=127.0.0.1&port=${machine.port}`
  return {
    node,
    store,
    config,
    beat: () => run(['curl', '--silent', '--fail', '--noproxy', '*', '--cacert', node.ca, beat]),
    /** Starts the container of a Deployment. `local` has further replacements. */
    startPod(name: string, local: Record<string, string>, more = {}): Child {
      const places = { '/etc/rollcall': config, 'rollcall.rollcall.svc:7070': node.address }
      const pairs = Object.entries({ ...places, ...local })
      const place = (text: string) => pairs.reduce((all, pair) => all.replaceAll(...pair), text)
      const pod = fetcherPod(name)
      const env = Object.entries(pod.env).map(([key, value]) => [key, place(value)] as const)
      return startCli(pod.args.map(place), { ...Object.fromEntries(env), ...more })
    },
    async [Symbol.asyncDispose]() {
      for (const part of [machine, node]) await part[Symbol.asyncDispose]()
    },
  }
}

test('the unit stores the metrics where a node finds them', async () => {
  await using folder = await temporaryFolder()
  await using t = await setUp(folder.path)
  const [, options = ''] = /=(.*)"/.exec(unitSetting(UNIT, 'Environment').join(' ')) ?? []
  const state = `/var/lib/${unitSetting(UNIT, 'StateDirectory').join('')}`
  const args = unitSetting(UNIT, 'ExecStart')
    .flatMap((word) => (word === '$FETCH_OPTIONS' ? options.split(' ') : word))
    .map((word) => (word === state ? t.store : word))
  await using unit = startCli(args.slice(1), {
    ROLLCALL_SERVER: `https://${t.node.address}`,
    ROLLCALL_CA: t.node.ca,
    ROLLCALL_TOKEN_FILE: join(t.config, 'token'),
  })
  await t.beat()
  const history = ['sentinel', 'metrics', 'shop', '--since', '1h']
  const points = async () => (await t.node.rollcall<SentinelHistory>(...history)).points[0]
  expect(await until('the node has the calls', points, SLOWLY)).toMatchObject({ passed: 7 })
  await unit.stop()
  expect(await t.node.rollcall('group', 'get', 'sentinel-fetchers')).toMatchObject({ members: [] })
})

/** It scrapes nothing. */
async function startPrometheus(folder: string, address: string): Promise<Child> {
  const { path: program } = await findProgram('prometheus')
  const places = [`--web.listen-address=${address}`, `--storage.tsdb.path=${join(folder, 'tsdb')}`]
  const args = ['--config.file=/dev/null', '--web.enable-remote-write-receiver', ...places]
  return new Child({ program, args })
}

/** Creates the objects of the manifest, and a pod of each Deployment, under the policy `restricted`. */
async function apply(kubernetes: ApiServer): Promise<void> {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
  await kubernetes.call('/api/v1/namespaces', { metadata: { name: 'rollcall', labels } })
  const create = (apiVersion: string, kind: string, body: object) => {
    const api = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`
    const path = `${api}/namespaces/rollcall/${kind.toLowerCase()}s?fieldValidation=Strict`
    return kubernetes.call(path, body)
  }
  // The controllers that would create this account and the pods do not run.
  await create('v1', 'ServiceAccount', { metadata: { name: 'default' } })
  for (const object of fetcherManifest()) {
    const { apiVersion, kind, metadata, spec } = object
    await create(apiVersion, kind, object)
    if (spec) await create('v1', 'Pod', { metadata, spec: spec.template.spec })
  }
}

test(
  'the manifest sends the metrics, and scales its fetchers',
  { timeout: WITHIN_MS },
  async () => {
    await using folder = await temporaryFolder()
    await using t = await setUp(folder.path)
    await using etcd = await EtcdMembers.start({ release: 'trixie', members: 1 })
    await using kubernetes = await startApiServer(folder.path, etcd.endpoints.join())
    await apply(kubernetes)
    const address = `127.0.0.1:${await freePort()}`
    await using _prometheus = await startPrometheus(folder.path, address)
    await using _fetcher = t.startPod('sentinel-fetchers', {
      'prometheus.example.org:9090': address,
    })
    await t.beat()
    const query = `http://${address}/api/v1/query?query=sentinel_passed_total==7`
    const hasCalls = async () => /checkout/.exec(await (await fetch(query)).text()) ?? undefined
    await until('Prometheus has the calls', hasCalls)

    // The kubelet provides these files and variables.
    const { status } = await kubernetes.call<{ status: { token: string } }>(
      '/api/v1/namespaces/rollcall/serviceaccounts/sentinel-scaler/token',
      { spec: {} },
    )
    await copyFile(kubernetes.ca, join(folder.path, 'ca.crt'))
    await writeFile(join(folder.path, 'token'), 'not-its-token')
    const { hostname, port } = new URL(kubernetes.url)
    const service = { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port }
    await using scaler = t.startPod('sentinel-scaler', { [ACCOUNT]: folder.path }, service)
    await until('it shows the refusal', () => /Unauthorized/.exec(scaler.output) ?? undefined)
    await writeFile(join(folder.path, 'token'), status.token)
    await t.node.rollcall('group', 'set', 'sentinel-fetchers', '--min-members', '3')
    await until('Kubernetes wants three fetchers', async () => {
      type Scale = { spec: { replicas: number } }
      const { spec } = await kubernetes.call<Scale>(`${DEPLOYMENTS}/sentinel-fetchers/scale`)
      return spec.replicas === 3 || undefined
    })
  },
)
