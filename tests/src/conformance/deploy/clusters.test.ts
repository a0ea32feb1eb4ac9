/**
 * Three nodes run in the image, with the files that the commands of the manual create, and with the
 * arguments and volumes of each deployment.
 *
 * @module
 */

import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, until, type TemporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { dashboardQueries, unitSetting } from '../../support/deployments.ts'
import { startControlPlane } from '../kubernetes/control-plane.ts'
import { debianPackage, run } from '../programs.ts'
import { installChart } from './chart.ts'
import { buildImage, type Image } from './image.ts'
import { stop } from './network.ts'
import { PodRunner } from './pod-runner.ts'
import { outputOf, Site, SLOWLY } from './site.ts'

let folder: TemporaryFolder
let image: Image

beforeAll(async () => {
  folder = await temporaryFolder()
  image = await buildImage(folder.path)
}, 900_000)

afterAll(() => folder[Symbol.asyncDispose]())

test.each(['compose', 'kubernetes'] as const)(
  'the nodes of %s found a cluster before their names resolve, and keep it at new addresses',
  async (name) => {
    await using site = await Site.open(name, image, join(folder.path, name))
    const { path, nodes } = site.parts
    const first = await site.startAll()
    await site.rollcall(['kv', 'put', 'color', 'green'])
    for (const { hostname, volumes } of nodes) {
      const backups = join(path, hostname, volumes.at(-1) ?? '')
      await until(`${hostname} has a backup`, async () =>
        (await readdir(backups)).find((file) => file.endsWith('.ndjson')),
      )
    }

    for (const child of first) expect(await stop(child, 'SIGTERM')).toMatchObject({ code: 0 })
    expect(first.flatMap(({ stderr }) => stderr).join('\n')).not.toContain('refused a connection')
    await site.startAll()
    expect(await site.rollcall(['kv', 'get', 'color'])).toBe('green')

    // The first node crashes, and returns with empty volumes.
    const { node, child } = [...site.running.values()][0] ?? expect.fail('No node runs.')
    await stop(child, 'SIGKILL')
    await run(['rm', '-r', join(path, node.hostname)])
    await site.start(node)
    await site.heal()
    const server = ['--server', `https://${node.dnsName}:7070`]
    expect(await site.rollcall(['kv', 'get', 'color', ...server])).toBe('green')
  },
)

test(
  'the StatefulSet grows to five nodes, and the catalog accepts writes at each step',
  { timeout: 1_200_000 },
  async () => {
    await using plane = await startControlPlane()
    await plane.addNamespace('rollcall')
    await using site = await Site.open('kubernetes', image, join(folder.path, 'chart'))
    const pods = new PodRunner(plane, site)
    const stopped: string[] = []
    const rollOut = async (values: object) => {
      await installChart(plane.api, { values })
      await pods.rollOut(async (name) => {
        stopped.push(name)
        await site.rollcall(['kv', 'put', 'stopped', stopped.join()])
      })
      await site.heal()
    }

    await rollOut({ replicas: 3 })
    await rollOut({ replicas: 5 })
    expect(site.running.size).toBe(5)
    expect(await site.rollcall(['kv', 'get', 'stopped'])).toBe('rollcall-2,rollcall-1,rollcall-0')
  },
)

test('the units start a cluster and an agent, and Prometheus answers each query of the dashboard', async () => {
  await using site = await Site.open('systemd', image, join(folder.path, 'systemd'))
  const { path, network, workstation } = site.parts
  const [first = expect.fail('No node runs.')] = await site.startAll()
  const agent = (await network.add('web1')).launch({
    command: unitSetting('rollcall-agent.service', 'ExecStart'),
    env: await site.variables('agent/agent.env'),
    mounts: { '/etc/rollcall': join(path, 'agent') },
  })
  const machines = () => site.rollcall(['instances', 'infra.machine'])
  await until(
    'the agent has registered',
    async () => /web1/.exec(await machines()) ?? undefined,
    SLOWLY,
  )
  await stop(agent, 'SIGTERM')

  const files = join(path, 'prometheus')
  await run(['mkdir', '-p', join(image.root, 'etc/prometheus/rollcall')])
  const programs = join(await debianPackage('prometheus'), 'usr/bin')
  const mounts = { '/etc/prometheus/rollcall': files, '/opt': programs }
  const options = [
    '--config.file=/etc/prometheus/rollcall/scrape.yaml',
    '--storage.tsdb.path=/tmp/data',
  ]
  workstation.launch({ command: ['/opt/prometheus', ...options], mounts })
  const untilResult = (query: string) => {
    const command = ['/opt/promtool', 'query', 'instant', 'http://127.0.0.1:9090', query]
    const ask = async () =>
      (await outputOf(workstation.launch({ command, mounts }))).trim() || undefined
    return until(`${query} has a result`, ask, SLOWLY)
  }
  await untilResult('sum(up) == 6')
  await expect(site.rollcall(['kv', 'get', 'color', '--token', 'wrong'])).rejects.toThrow(/token/)
  for (const query of dashboardQueries()) {
    const filled = query.replaceAll('$job', 'rollcall').replaceAll('$instance', '.*')
    await untilResult(filled.replaceAll('$__rate_interval', '1m'))
  }

  await stop(first, 'SIGKILL')
  await writeFile(join(path, 'config/access.yaml'), 'principals: [')
  const alerts = ['RollcallNodeDown', 'RollcallNodeLost', 'RollcallFileUnusable', 'RollcallRisk']
  for (const alert of alerts) await untilResult(`ALERTS{alertname="${alert}"}`)
  // The disk is that of this machine.
  await untilResult(`absent(ALERTS{alertname!~"${alerts.join('|')}|RollcallDisk.*"})`)
})
