/**
 * The unit and the pods of the fetchers run with their own arguments and variables, and with the
 * rights of the manual. Only their paths and addresses are replaced.
 *
 * @module
 */

import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SentinelHistory } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { Child, freePort, StandIn, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import {
  deploymentPod,
  manualBlocks,
  unitSetting,
  type DeployedNode,
} from '../../support/deployments.ts'
import { runCliJson, startCli } from '../../support/run-cli.ts'
import { START_WITHIN_MS, startControlPlane } from '../kubernetes/control-plane.ts'
import { run } from '../programs.ts'
import { startSecuredNode, type AccessEntries } from '../secured-node.ts'
import { installChart, renderChart } from './chart.ts'

const UNIT = 'rollcall-sentinel-fetch.service'
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount'
const DEPLOYMENTS = '/apis/apps/v1/namespaces/rollcall/deployments'
/** Each try starts a process. */
const SLOWLY = { everyMs: 500 }

/** Starts a node, and a machine that has passed 7 calls a minute ago. */
async function setUp(folder: string) {
  const { policies = {} } = parse(manualBlocks('Fetchers for Sentinel', 'yaml')[0]) as AccessEntries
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
    startPod(
      pod: Pick<DeployedNode, 'args' | 'env'>,
      local: Record<string, string>,
      more = {},
    ): Child {
      const places = { '/etc/rollcall': config, 'rollcall.rollcall.svc:7070': node.address }
      const pairs = Object.entries({ ...places, ...local })
      const place = (text: string) => pairs.reduce((all, pair) => all.replaceAll(...pair), text)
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

test(
  'the chart sends the metrics, and scales its fetchers',
  { timeout: START_WITHIN_MS },
  async () => {
    await using folder = await temporaryFolder()
    await using t = await setUp(folder.path)
    await using plane = await startControlPlane()
    const kubernetes = plane.api
    await plane.addNamespace('rollcall')
    const address = `127.0.0.1:${await freePort()}`
    const values = { fetchers: { enabled: true, remoteWrite: `http://${address}/api/v1/write` } }
    await installChart(kubernetes, { values })
    const objects = await renderChart({ values })
    await using _prometheus = await startPrometheus(folder.path, address)
    await using _fetcher = t.startPod(deploymentPod(objects, 'rollcall-fetchers'), {})
    await t.beat()
    const query = `http://${address}/api/v1/query?query=sentinel_passed_total==7`
    const hasCalls = async () => /checkout/.exec(await (await fetch(query)).text()) ?? undefined
    await until('Prometheus has the calls', hasCalls)

    // The kubelet provides these files and variables.
    await copyFile(kubernetes.ca, join(folder.path, 'ca.crt'))
    await writeFile(join(folder.path, 'token'), 'not-its-token')
    const { hostname, port } = new URL(kubernetes.url)
    const service = { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port }
    await using scaler = t.startPod(
      deploymentPod(objects, 'rollcall-scaler'),
      { [ACCOUNT]: folder.path },
      service,
    )
    await until('it shows the refusal', () => /Unauthorized/.exec(scaler.output) ?? undefined)
    await writeFile(
      join(folder.path, 'token'),
      await kubernetes.tokenOf('rollcall', 'rollcall-scaler'),
    )
    await t.node.rollcall('group', 'set', 'sentinel-fetchers', '--min-members', '3')
    const replicas = async () => {
      type Scale = { spec: { replicas: number } }
      return (await kubernetes.call<Scale>(`${DEPLOYMENTS}/rollcall-fetchers/scale`)).spec.replicas
    }
    await until(
      'Kubernetes wants three fetchers',
      async () => (await replicas()) === 3 || undefined,
    )

    await scaler.stop()
    await installChart(kubernetes, { values: { ...values, pods: { labels: { team: 'shop' } } } })
    expect(await replicas()).toBe(3)
  },
)
