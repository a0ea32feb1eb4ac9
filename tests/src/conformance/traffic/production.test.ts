/**
 * The set-up of the production guide, with two machines that each run an agent and one program for
 * each way of registering. A caller sends orders all the time, and each program counts those that it
 * receives. Both machines have a container bridge, and the programs that register have a management
 * port; an order to either fails. The tests run in order.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Instance } from '@rollcall/protocol'
import { FROM_SOURCE, until, type Child } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { manualCommands } from '../../support/deployments.ts'
import { GuideSite, NODES } from '../deploy/guide-site.ts'
import { DOCTOR, SLOWLY } from '../deploy/site.ts'
import { hang, stop } from '../machine.ts'
import { becomes } from '../steps.ts'
import { innerPid } from '../switch.ts'
import { SELF_REGISTRATIONS } from './programs/self-registrations.ts'

const WEBS = ['web1', 'web2'] as const
type Web = (typeof WEBS)[number]

const WAYS = [...Object.keys(SELF_REGISTRATIONS), 'command', 'persistent', 'agent']
/** The caller sends one order for each of five protocols. */
const ORDERS_PER_ROUND = 5
const MANAGEMENT_OFFSET = 1_000
/** These take longer than an agent needs to renew its instances, or to repeat a refused one. */
const QUIET_ROUNDS = 40

/** Turns on what the guide lists as off by default, and lets the network of the machines register. */
const CONFIGURE = `
  printf '%s\\n' 'dns: 0.0.0.0:8600' 'nacosGrpc: 0.0.0.0:8070' 'limits: { defaultTtlMs: 15000 }' >> config/rollcall.yaml
  sed -i -e '/^principals:/a\\  shop: { networks: [10.77.0.0/24], policies: [shop] }' \\
    -e '/^policies:/a\\  shop: [{ area: services, prefix: orders, may: write }]' config/access.yaml`

const ADD_BRIDGE = `
  ip link add name docker0 up type bridge
  ip link add name veth0 up master docker0 type veth peer name container0
  ip link set container0 up
  ip address add 172.17.0.1/16 dev docker0`

interface Program {
  readonly host: Web
  readonly way: string
  readonly port: number
  readonly child: Child
}

let site: GuideSite
let caller: Child
const agents = new Map<Web, Child>()
const programs: Program[] = []

const admin = (commands: string) =>
  site.run('workstation', `cd cluster; . ./admin.env\n${commands}`)
const node = (file: string) =>
  [process.execPath, ...FROM_SOURCE, join(import.meta.dirname, 'programs', file)].join(' ')
const running = (host?: Web) =>
  programs.filter((one) => !one.child.hasEnded && (host ?? one.host) === one.host)
const registered = (host: Web) => running(host).filter(({ way }) => way !== 'agent')
const nameOf = ({ host, way, port }: Program) => `${way} at ${host}:${port}`

function asTeam(command: string): string {
  const ca = site.path('workstation/cluster/config/ca.crt')
  const servers = NODES.map((host) => `https://${host}:7070`).join()
  return `export ROLLCALL_SERVER=${servers} ROLLCALL_CA=${ca} NODE_EXTRA_CA_CERTS=${ca}\n${command}`
}

/** `idHost` names the ids that an operator chooses, which stay the same when a program moves. */
async function start(
  host: Web,
  way: string,
  { port = 9_000 + WAYS.indexOf(way), idHost = host, check = 'http:/' } = {},
): Promise<void> {
  const register = `rollcall register orders ${way}-${idHost} --port ${port} --check ${check}`
  const program = `${node('orders.ts')} ${way} ${site.on(host).address} ${port}`
  const child = site.start(
    host,
    asTeam(`exec ${way === 'command' ? `${register} --` : ''} ${program}`),
  )
  programs.push({ host, way, port, child })
  await child.line('that it is ready', (line) => line === 'ready' || undefined)
  if (way === 'persistent') await site.run(host, asTeam(`${register} --persistent`))
}

const startAll = (host: Web) => Promise.all(WAYS.map((way) => start(host, way)))
const stopAll = (host: Web) => Promise.all(running(host).map(({ child }) => stop(child, 'SIGTERM')))
const stopAgent = (host: Web, signal: NodeJS.Signals) =>
  stop(agents.get(host) ?? expect.fail(`${host} has no agent.`), signal)

async function startAgent(host: Web): Promise<void> {
  const agent = site.startUnit(host, 'rollcall-agent')
  agents.set(host, agent)
  await agent.line('its table', (line) => line === 'Look at:' || undefined)
}

/** Stops a program with SIGSTOP, but not the `rollcall register` that runs it. */
function freeze({ way, child }: Program): () => void {
  if (way !== 'command') return hang(child)
  const parent = innerPid(child)
  const pids = readFileSync(`/proc/${parent}/task/${parent}/children`, 'utf8').trim().split(' ')
  const send = (signal: NodeJS.Signals) => pids.forEach((pid) => process.kill(Number(pid), signal))
  send('SIGSTOP')
  return () => send('SIGCONT')
}

async function instancesOn(host: Web): Promise<Instance[]> {
  const { instances } = JSON.parse(await admin('rollcall instances orders --json')) as {
    instances: Instance[]
  }
  const hosts = [host, site.on(host).address]
  return instances.filter(({ addresses }) => hosts.includes(new URL(addresses[0] ?? '').hostname))
}

/** The first round that has not begun. */
const nextRound = () => caller.stdout.length + 1

/** Waits until `count` further rounds are complete, and returns the number of the round after them. */
async function afterRounds(count: number): Promise<number> {
  const end = nextRound() + count
  await until(`round ${end} begins`, () => caller.stdout.length >= end || undefined)
  return end
}

/** Counts the orders of some rounds by the program that has received them. Omits programs without any. */
function received(among: readonly Program[], from: number, end: number): Record<string, number> {
  const isCounted = (line: string) => {
    const round = Number(/round=(\d+)/.exec(line)?.[1])
    return round >= from && round < end
  }
  const counts = among.map(
    (one) => [nameOf(one), one.child.stdout.filter(isCounted).length] as const,
  )
  return Object.fromEntries(counts.filter(([, count]) => count > 0))
}

/** Waits for a round in which exactly these programs are offered, once by each protocol. */
async function untilServedBy(expected: readonly Program[]): Promise<void> {
  const lastRound = async () => {
    const end = await afterRounds(1)
    return { failures: caller.stdout[end - 1], ...received(programs, end - 1, end) }
  }
  const counts = Object.fromEntries(expected.map((one) => [nameOf(one), ORDERS_PER_ROUND]))
  await becomes(lastRound, { failures: '0', ...counts }, 120_000)
}

/** Waits until only `serving` gets orders, and checks that this stays so during a step and after it. */
async function expectOnly(
  serving: readonly Program[],
  step: () => Promise<unknown>,
): Promise<void> {
  await untilServedBy(serving)
  const from = nextRound()
  await step()
  const end = await afterRounds(QUIET_ROUNDS)
  const others = programs.filter((one) => !serving.includes(one))
  expect(received(others, from, end)).toEqual({})
  expect(new Set(caller.stdout.slice(from, end))).toEqual(new Set(['0']))
}

async function restartAgent(host: Web): Promise<void> {
  await stopAgent(host, 'SIGUSR2')
  await startAgent(host)
}

beforeAll(async () => {
  site = await GuideSite.open()
  await site.run('workstation', manualCommands('2. Create the configuration') + CONFIGURE)
  for (const host of NODES) {
    await admin(`cp -r config rollcall.env '${site.path(host)}'`)
    await site.run(host, manualCommands('3. Start the nodes'))
    site.startUnit(host, 'rollcall')
  }
  await until('the catalog works', () => admin('rollcall kv put hello world'), SLOWLY)
  const old = site.start(
    'workstation',
    'exec rollcall server --http 0.0.0.0:8761 --insecure --data /var/lib/old',
  )
  await old.line('that it listens', (line) => line.startsWith('listening on ') || undefined)
  const mirror = 'rollcall mirror eureka http://workstation:8761/eureka --interval 500ms'
  site.start('workstation', `. ${site.path('workstation/cluster/admin.env')}; exec ${mirror}`)
  for (const host of WEBS) {
    await site.run(host, ADD_BRIDGE)
    await admin(`cp -r agent '${site.path(host)}'`)
    await site.run(host, manualCommands('5. Connect agents and teams'))
  }
})

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(site.log.replaceAll(/^(?:\/order.*|0)\n/gm, ''))
  })
})

afterAll(() => site[Symbol.asyncDispose]())

test('each program is offered once, whether it starts before or after the agent', async () => {
  await startAgent('web1')
  for (const host of WEBS) await startAll(host)
  await startAgent('web2')
  caller = site.start('workstation', asTeam(`exec ${node('caller.ts')}`))
  await untilServedBy(running())
  for (const host of WEBS) {
    const ids = (await instancesOn(host)).map(({ id }) => id)
    const defaults = ['sdk', 'agent'].map((way) => `${host}:${9_000 + WAYS.indexOf(way)}`)
    expect(ids).toEqual(expect.arrayContaining(defaults))
  }
  await until('doctor finds no risk', () => admin(`rollcall ${DOCTOR.join(' ')}`), SLOWLY)
})

test('the machines report their bridges, and Prometheus gets the management ports', async () => {
  const { instances } = JSON.parse(await admin('rollcall instances infra.machine --json')) as {
    instances: Instance[]
  }
  expect(instances.map(({ metadata }) => metadata)).toMatchObject(
    WEBS.map((host) => ({
      addresses: `${site.on(host).address},172.17.0.1`,
      'rollcall.bridges': '172.17.0.1/16',
    })),
  )
  const managementPorts = WEBS.flatMap(registered).map(
    ({ host, port }) => `${site.on(host).address}:${port + MANAGEMENT_OFFSET}`,
  )
  const url = 'https://node2:7070/registry/v1/prometheus/targets?service=orders'
  const missing = async (): Promise<string[]> => {
    const text = await site.run('workstation', asTeam(`curl -fsS --cacert "$ROLLCALL_CA" '${url}'`))
    return managementPorts.filter((target) => !text.includes(`"${target}"`))
  }
  await becomes(missing, [], 30_000)
})

test('a drained program gets no order, also while it and its agent restart', async () => {
  const ids = (await instancesOn('web1')).map(({ id }) => id)
  for (const id of ids) await admin(`rollcall drain orders '${id}'`)
  await expectOnly(running('web2'), async () => {
    await restartAgent('web1')
    await stopAll('web1')
    await startAll('web1')
  })
  for (const id of ids) await admin(`rollcall undrain orders '${id}'`)
  await untilServedBy(running())
})

test('a frozen program is not offered, also by a new agent, and returns when it continues', async () => {
  // Protection would take the silence of half the service for a network failure.
  await admin('rollcall protection orders forbid')
  const frozen = registered('web1')
  const thaws = frozen.map(freeze)
  await expectOnly(
    running().filter((one) => !frozen.includes(one)),
    () => restartAgent('web1'),
  )
  for (const thaw of thaws) thaw()
  await untilServedBy(running())
})

test('a drained machine gets no order through a reboot', async () => {
  await admin('rollcall drain --machine web2')
  await expectOnly(running('web1'), async () => {
    await Promise.all([stopAgent('web2', 'SIGTERM'), stopAll('web2')])
    await Promise.all([startAgent('web2'), startAll('web2')])
  })
  await admin('rollcall undrain --machine web2')
  await untilServedBy(running())
})

test('a deployment that fails its check gets no order, and its predecessor keeps serving', async () => {
  await expectOnly(running(), () =>
    start('web2', 'command', { port: 9_200, idHost: 'web1', check: 'http:/broken' }),
  )
  await stop(programs.at(-1)?.child ?? expect.fail(), 'SIGTERM')
})

test('after a move to another machine, the old programs get no order while they still listen', async () => {
  const old = registered('web1')
  await Promise.all(
    old.map(({ way, port }) => start('web2', way, { port: port + 100, idHost: 'web1' })),
  )
  for (const { way, child } of old)
    if (way in SELF_REGISTRATIONS) process.kill(innerPid(child), 'SIGUSR2')
  await expectOnly(
    running().filter((one) => !old.includes(one)),
    () => restartAgent('web1'),
  )
})

test('the agent lists programs that take over these ports without registering', async () => {
  const ports = running('web1').map(({ port }) => port)
  await stopAll('web1')
  await Promise.all(ports.map((port) => start('web1', 'agent', { port })))
  await untilServedBy(running())
  const ids = (await instancesOn('web1')).map(({ id }) => id)
  expect(ids.sort()).toEqual(ports.map((port) => `web1:${port}`))
})
