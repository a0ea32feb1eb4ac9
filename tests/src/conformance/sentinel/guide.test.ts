/**
 * Runs the commands of the README and of the Sentinel guide as an operator does: with Sentinel's own
 * client, on machines with a network card, and with the files of `rollcall init`. Needs a JDK and
 * root. The tests run in order.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SentinelApp } from '@rollcall/protocol'
import { ROOT, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished, test } from 'vitest'
import { act, openTab } from '../../support/tab.ts'
import { GUIDE, GuideSite, NODES, PORTS, type Host } from './guide-site.ts'

/** Each try starts a process. */
const SLOWLY = { timeout: 120_000, interval: 2_000 }
const DEAD_PODS = Array.from({ length: 30 }, (_, at) => `10.77.0.${100 + at}:8719`)

let site: GuideSite

beforeAll(async () => {
  site = await GuideSite.open()
})
afterAll(() => site[Symbol.asyncDispose]())

/** Returns the commands of the first block below a heading of the guide. */
function commandsOf(heading: string): string {
  const section = readFileSync(join(ROOT, 'docs', GUIDE), 'utf8').split(`## ${heading}\n`)[1] ?? ''
  const [, language, block = ''] = /^```(sh|console)\n(.*?)^```/ms.exec(section) ?? []
  expect(block).not.toBe('')
  return language === 'sh' ? block : (block.match(/(?<=^\$ ).*/gm) ?? []).join('\n')
}

async function machinesOf(host: Host, app: string, node?: Host): Promise<SentinelApp['machines']> {
  const server = node ? `--server https://${node}:7070` : ''
  const text = await site.run(host, `rollcall sentinel get ${app} --json ${server}`)
  return (JSON.parse(text) as SentinelApp).machines
}

async function untilMachines(host: Host, counts: { healthy: number; dead: number }): Promise<void> {
  const count = async () => {
    const machines = await machinesOf(host, 'shop')
    const healthy = machines.filter((machine) => machine.healthy).length
    return { healthy, dead: machines.length - healthy }
  }
  await expect.poll(count, SLOWLY).toEqual(counts)
}

async function untilPasses(shop: Child, calls: number): Promise<void> {
  await expect.poll(() => shop.stdout.at(-1), { timeout: SLOWLY.timeout }).toBe(`passed ${calls}`)
}

async function untilMetrics(host: Host): Promise<void> {
  await expect
    .poll(() => site.run(host, 'rollcall sentinel metrics shop'), SLOWLY)
    .toContain('checkout')
}

function logOnFailure(): void {
  onTestFailed(() => {
    process.stderr.write(site.log)
  })
}

test("the README's command gets rules and metrics on a machine with a network card", async () => {
  logOnFailure()
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8')
  await site.startNode('laptop', 'rollcall server --data laptop/data')
  const shop = site.startShop('laptop', /`(java -Dcsp\.sentinel[^`]*)`/.exec(readme)?.[1] ?? '')
  await untilMachines('laptop', { healthy: 1, dead: 0 })
  await site.beat({ host: 'laptop', url: 'http://127.0.0.1:7070' }, DEAD_PODS)
  expect(await machinesOf('laptop', 'shop')).toContainEqual(
    expect.objectContaining({ id: `${site.on('laptop').address}:8719`, delivery: 'current' }),
  )
  await untilMachines('laptop', { healthy: 1, dead: 30 })
  expect(await site.run('laptop', commandsOf('Limit a resource'))).toContain(
    'Current on 1 machine.',
  )
  await untilPasses(shop, 5)
  await untilMetrics('laptop')
})

test('the dashboard removes one dead machine, and then all', async () => {
  const browser = await site.launchBrowser('laptop')
  onTestFinished(() => browser.close())
  const tab = await openTab(await browser.newContext(), 'http://127.0.0.1:7070/ui/#sentinel')
  await tab.getByRole('link', { name: 'shop', exact: true }).click()
  await tab.getByRole('link', { name: 'Machines', exact: true }).last().click()
  expect(await act(tab, 'Remove')).toMatch(
    /^This removes (10\.77\.0\.1\d\d:8719) .* → Removed \1\./,
  )
  expect(await act(tab, 'Remove unhealthy machines')).toContain('→ Removed 29 unhealthy machines.')
  await untilMachines('laptop', { healthy: 1, dead: 0 })
  await site.on('laptop')[Symbol.asyncDispose]()
})

test('a production cluster serves a client on another machine, and one beside a node', async () => {
  logOnFailure()
  await site.startCluster()
  const java = commandsOf('Connect an application')
  const shops = [
    site.startShop('web-1', java.replace('127.0.0.1', 'https://node2')),
    site.startShop('node1', java.replace('127.0.0.1', 'https://localhost')),
  ]
  await untilMachines('desk', { healthy: 2, dead: 0 })
  expect(await site.run('desk', commandsOf('Limit a resource'))).toContain('Current on 2 machines.')
  for (const shop of shops) await untilPasses(shop, 5)
  expect(await machinesOf('desk', 'shop')).toMatchObject([
    { id: `${site.on('node1').address}:8719`, node: 'node1', callableFrom: 'node1' },
    { id: `${site.on('web-1').address}:8719`, callableFrom: '*' },
  ])

  await site.run('desk', commandsOf('Change and undo'))
  for (const shop of shops) await untilPasses(shop, 10)
  await site.run('desk', 'rollcall sentinel rules rollback shop flow --wait 30s')
  for (const shop of shops) await untilPasses(shop, 5)
  await untilMetrics('desk')
  expect(await site.run('desk', 'rollcall sentinel adopt shop')).toContain('already stored')
})

test('a client beside a node cannot make it call the ports of the registry', async () => {
  const addresses = Object.values(PORTS).map((port) => `${site.on('node1').address}:${port}`)
  await site.beat({ host: 'node1', url: 'https://localhost:7070', app: 'ports' }, addresses)
  const refused = {
    delivery: 'not_called',
    reason: expect.stringContaining('belongs to the registry'),
  }
  await expect
    .poll(() => machinesOf('desk', 'ports'), SLOWLY)
    .toMatchObject(addresses.map(() => refused))
})

test('dead machines of two nodes are removed on all nodes, with rights and an audit line each', async () => {
  logOnFailure()
  await site.beat({ host: 'web-1', url: 'https://node2:7070' }, DEAD_PODS.slice(0, 15))
  await site.beat({ host: 'web-1', url: 'https://node3:7070' }, DEAD_PODS.slice(15))
  await untilMachines('desk', { healthy: 2, dead: 30 })
  const commands = commandsOf('Remove dead machines').replace('10.1.0.9:8719', DEAD_PODS[0] ?? '')
  const asAgent = `export ROLLCALL_TOKEN_FILE=cluster/agent/agent.token\n${commands}`
  await expect(site.run('desk', asAgent)).rejects.toThrow('sentinel')
  expect(await site.run('desk', commands)).toContain('Removed 29 unhealthy machines from shop.')
  for (const node of NODES) {
    await expect.poll(() => machinesOf('desk', 'shop', node), SLOWLY).toHaveLength(2)
  }
  const removals = () =>
    NODES.flatMap((node) => readFileSync(site.path(`${node}.audit`), 'utf8').split('\n')).filter(
      (line) => line.includes('"sentinel.remove') && line.includes('"admin"'),
    )
  await expect.poll(removals, SLOWLY).toHaveLength(30)
})

test('a fetcher on the workstation keeps the metrics, and the dead machines stay removed', async () => {
  logOnFailure()
  const [fetch = ''] = commandsOf('Keep metrics').replaceAll('/var/lib/', '').split('\n')
  site.start('desk', fetch)
  await expect.poll(() => site.run('desk', 'cat sentinel-metrics/*'), SLOWLY).toContain('checkout')
  expect(await machinesOf('desk', 'shop')).toHaveLength(2)
})
