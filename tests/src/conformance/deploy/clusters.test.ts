/**
 * Three nodes run in the image, with the files that the commands of the manual create, and with the
 * arguments and volumes of each deployment.
 *
 * @module
 */

import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT, until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  dashboardQueries,
  DEPLOYMENTS,
  manualCommands,
  unitSetting,
  type DeployedNode,
} from '../../support/deployments.ts'
import { COMMAND } from '../../support/run-cli.ts'
import { temporaryFolder, type TemporaryFolder } from '../../support/temporary-folder.ts'
import { buildImage, type Image } from './image.ts'
import { Network, stop, type Machine } from './network.ts'
import { debianPackage, run } from '../programs.ts'

/** Each try starts a process. */
const SLOWLY = { everyMs: 1_000 }
/** `doctor` warns about the etcd of Debian, which stands in by default. */
const DOCTOR = process.env['IMAGE_ETCD'] ? ['doctor'] : ['doctor', '--ignore', 'etcd']

let folder: TemporaryFolder
let image: Image

beforeAll(async () => {
  folder = await temporaryFolder()
  image = await buildImage(folder.path)
}, 900_000)

afterAll(() => folder[Symbol.asyncDispose]())

/** A cluster, and the workstation of its operator. */
class Site {
  readonly running = new Map<DeployedNode, { readonly machine: Machine; readonly child: Child }>()

  readonly parts: {
    readonly path: string
    readonly nodes: readonly DeployedNode[]
    readonly network: Network
    readonly workstation: Machine
  }

  constructor(parts: Site['parts']) {
    this.parts = parts
  }

  static async open(name: keyof typeof DEPLOYMENTS, cwd: string): Promise<Site> {
    const nodes = DEPLOYMENTS[name]()
    const path = join(cwd, 'cluster')
    await mkdir(cwd)
    const steps = [
      `rollcall() { '${process.execPath}' '${join(ROOT, COMMAND)}' "$@"; }`,
      manualCommands('2. Create the configuration'),
      name === 'kubernetes' ? manualCommands('Kubernetes').replaceAll(/^.*kubectl.*$/gm, '') : '',
      `chown -R ${image.user} .`,
    ]
    await run(['sh', '-ec', steps.join('\n')], { cwd })
    const network = await Network.open(image, join(path, 'hosts'))
    return new Site({ path, nodes, network, workstation: await network.add('workstation') })
  }

  /** Starts a node on a new machine, to which its name does not lead yet. */
  async start(node: DeployedNode): Promise<Child> {
    const { path, network } = this.parts
    await this.running.get(node)?.machine.unplug()
    const mounts: Record<string, string> = { '/etc/rollcall': join(path, 'config') }
    for (const volume of node.volumes) {
      const outside = (mounts[volume] = join(path, node.hostname, volume))
      await mkdir(outside, { recursive: true })
      // As on a new block device.
      await mkdir(join(outside, 'lost+found'), { recursive: true, mode: 0o700 })
      await run(['chown', image.user, outside])
    }
    const machine = await network.add(node.hostname)
    const env = { ...(await this.variables('rollcall.env')), ...node.env }
    const child = machine.launch({ command: [...image.entrypoint, ...node.args], env, mounts })
    this.running.set(node, { machine, child })
    await child.line('that it listens', (line) => line.startsWith('listening on ') || undefined)
    return child
  }

  /** Starts all nodes, publishes their names when they run, and waits until no risk is left. */
  async startAll(): Promise<Child[]> {
    const children = await Promise.all(this.parts.nodes.map((node) => this.start(node)))
    await this.heal()
    return children
  }

  async heal(): Promise<void> {
    const names = [...this.running].map(
      ([{ dnsName }, { machine }]) => [dnsName, machine.address] as const,
    )
    await this.parts.network.publish(Object.fromEntries(names))
    await until('doctor finds no risk', () => this.rollcall(DOCTOR), SLOWLY)
    // The ignored check would also report a member without a vote, and then the loss of a node is final.
    const voters = async () => (await this.rollcall(['members'])).match(/\b(?:leader|follower)\b/g)
    const haveVotes = async () => (await voters())?.length === names.length || undefined
    await until('all members vote', haveVotes, SLOWLY)
  }

  async variables(file: string): Promise<Record<string, string>> {
    const text = await readFile(join(this.parts.path, file), 'utf8')
    return Object.fromEntries(
      [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]),
    )
  }

  /** Runs a command as the operator. */
  async rollcall(args: readonly string[]): Promise<string> {
    const { path, nodes, workstation } = this.parts
    const env = {
      ROLLCALL_SERVER: nodes.map(({ dnsName }) => `https://${dnsName}:7070`).join(','),
      ROLLCALL_CA: '/etc/rollcall/ca.crt',
      ROLLCALL_TOKEN: (await readFile(join(path, 'admin.token'), 'utf8')).trim(),
    }
    const mounts = { '/etc/rollcall': join(path, 'config') }
    return await outputOf(workstation.launch({ command: ['rollcall', ...args], env, mounts }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.parts.network[Symbol.asyncDispose]()
    for (const [{ hostname }, { child }] of this.running) {
      await writeFile(join(ROOT, `.cache/conformance-${hostname}.log`), child.output)
    }
  }
}

async function outputOf(child: Child): Promise<string> {
  await child.succeed()
  return child.stdout.join('\n')
}

test.each(['compose', 'kubernetes'] as const)(
  'the nodes of %s found a cluster before their names resolve, and keep it at new addresses',
  async (name) => {
    await using site = await Site.open(name, join(folder.path, name))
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
    const [node, { child }] = [...site.running][0] ?? expect.fail('No node runs.')
    await stop(child, 'SIGKILL')
    await run(['rm', '-r', join(path, node.hostname)])
    await site.start(node)
    await site.heal()
    const server = ['--server', `https://${node.dnsName}:7070`]
    expect(await site.rollcall(['kv', 'get', 'color', ...server])).toBe('green')
  },
)

test('the units start a cluster and an agent, and Prometheus answers each query of the dashboard', async () => {
  await using site = await Site.open('systemd', join(folder.path, 'systemd'))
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
