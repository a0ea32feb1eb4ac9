/**
 * Every reload, restart and rotation of the manual, on a cluster of `rollcall init` with clients.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { until, type Child } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { unitSetting } from '../support/deployments.ts'
import { runCli } from '../support/run-cli.ts'
import { Readers } from './readers.ts'
import { Site } from './site.ts'

const FOR_EVER = ['--', process.execPath, '-e', 'console.log("began"); setInterval(() => {}, 1e6)']
const [RESTART_SIGNAL = 'SIGTERM'] = unitSetting('rollcall-agent.service', 'RestartKillSignal')

interface Running {
  readonly site: Site
  /** The processes of a team, which has a client certificate. */
  readonly clients: readonly Child[]
  agent: Child
}

async function restartAgent(running: Running): Promise<void> {
  await running.agent.stop(RESTART_SIGNAL as NodeJS.Signals)
  running.agent = running.site.startAgent()
  await running.agent.line('its services', (line) => line.includes('shop') || undefined)
}

async function renew({ site }: Running): Promise<void> {
  await site.untilLoaded(() => site.inFolder('cert', 'renew'))
  await site.inFolder('cert', 'issue', 'payments.example.org')
}

const STEPS: Record<string, (running: Running) => Promise<void>> = {
  async reload({ site, agent }) {
    const nodes = site.nodes.map(({ child }) => child)
    for (const child of [agent, ...nodes]) child?.signal('SIGHUP')
    const hasReloaded = (child?: Child): boolean => child?.output.includes('"reloaded"') === true
    await until('all nodes have reloaded', () => nodes.every(hasReloaded) || undefined)
    expect(agent.hasEnded).toBe(false)
  },
  'restart of the agent': restartAgent,
  rollout: ({ site }) => site.restartInTurn(),
  renewal: renew,
  async token({ site }) {
    const made = await site.run('access', 'token', 'agents', '--json')
    const { token, hash } = JSON.parse(made) as { token: string; hash: string }
    const access = site.read('config/access.yaml')
    const withTokens = (list: string) => () => {
      site.write('config/access.yaml', access.replace(/(?<=agents: \{ tokens: \[)'[^']+'/, list))
    }
    await site.untilLoaded(withTokens(`$&, '${hash}'`))
    site.write('agent/agent.token', token)
    await site.untilLoaded(withTokens(`'${hash}'`))
  },
  async authority(running) {
    const { site } = running
    await site.untilLoaded(() => site.inFolder('cert', 'authority', 'add'))
    await renew(running)
    await site.untilLoaded(() => site.inFolder('cert', 'authority', 'retire'))
  },
  // The restarts also make each client connect anew, with the files of the steps above.
  async 'cluster secret'({ site }) {
    const [old = ''] = /(?<=clusterSecret: ')\w+/.exec(site.read('node1.yaml')) ?? []
    const env = { ROLLCALL_CLUSTER_SECRET: await site.run('access', 'secret') }
    await site.restartInTurn({ ...env, ROLLCALL_OLD_CLUSTER_SECRET: old })
    await site.restartInTurn(env)
  },
}

/** Uncomments the team and the network of the access file, and starts all processes. */
async function startAll(site: Site, shopPort: number): Promise<Running> {
  const access = site.read('config/access.yaml').replaceAll(/^ {2}# (?![A-Z])/gm, '  ')
  site.write('config/access.yaml', access.replace('10.0.0.0/8', '127.0.0.0/8'))
  const shop = { match: { port: shopPort }, name: 'shop', checks: [{ target: 'http:/' }] }
  site.write('agent.yaml', JSON.stringify({ rules: [shop, { match: {}, ignore: true }] }))
  await site.inFolder('cert', 'issue', 'payments.example.org')
  await Promise.all(site.nodes.map((node) => site.start(node)))
  const { ROLLCALL_TOKEN_FILE: _admin, ...place } = site.variables('admin.env')
  const env = {
    ...place,
    ROLLCALL_CLIENT_CERT: site.path('clients/payments.example.org.crt'),
    ROLLCALL_CLIENT_KEY: site.path('clients/payments.example.org.key'),
  }
  const clients = [
    site.launch(['lock', 'pay-job', ...FOR_EVER], env),
    site.launch(
      ['register', 'pay-api', 'a', '--address', 'http://10.0.0.7:80', '--ttl', '15s'],
      env,
    ),
  ]
  const agent = site.startAgent()
  await clients[0]?.line('that it holds the lock', (line) => line === 'began' || undefined)
  for (const { port } of site.nodes) {
    const list = (name: string) =>
      site.run('instances', name, '--server', `https://127.0.0.1:${port}`)
    await until(
      'all are up',
      async () =>
        /\bup\b[^]*\bup\b/.test((await list('shop')) + (await list('pay-api'))) || undefined,
    )
  }
  return { site, clients, agent }
}

test('no routine step takes an instance out of traffic, or a lock from its holder', async () => {
  await using shop = createServer((_request, response) => response.end()).listen(0, '127.0.0.1')
  await once(shop, 'listening')
  await using site = await Site.init()
  const running = await startAll(site, (shop.address() as AddressInfo).port)
  const holder = async () =>
    JSON.parse(await site.run('locks', '--json', '--linearizable')) as { locks: unknown[] }
  const { locks } = await holder()

  const readers = new Readers(site, ['shop', 'pay-api'])
  {
    await using _readers = readers
    for (const [step, take] of Object.entries(STEPS)) {
      readers.step = step
      await take(running)
      await until(
        `clients have read after ${step}`,
        () => Object.values(readers.seen).every((seen) => seen.has(step)) || undefined,
      )
      const ended = running.clients.filter(({ hasEnded }) => hasEnded).map(({ output }) => output)
      expect({ step, ended }).toEqual({ step, ended: [] })
    }
  }
  expect(readers.faults.slice(0, 10)).toEqual([])
  expect([locks.length, (await holder()).locks]).toEqual([1, locks])
  expect(running.clients.map(({ hasEnded }) => hasEnded)).toEqual([false, false])
  // Debian's etcd is a risk of its own, and the disk is that of this machine.
  await until('doctor finds no risk', () => site.run('doctor', '--ignore', 'etcd,disk,files'), {
    everyMs: 1_000,
  })

  await running.agent.stop('SIGTERM')
  const { stdout } = await runCli(['instances', 'shop'], site.variables('admin.env'))
  expect(stdout).not.toMatch(/\bup\b/)
})
