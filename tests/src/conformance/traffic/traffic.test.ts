/**
 * HAProxy, nginx and Prometheus of Debian, with the configurations of the manual, in front of two
 * machines that run Python's web server, the node exporter and an agent. The tests run in order.
 */

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { temporaryFolder, type Child, type TemporaryFolder } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { hang, Machine, rollcall } from '../machine.ts'
import { debianPackage } from '../programs.ts'
import { becomes, inManual, series, startHaproxy } from '../steps.ts'
import { Switch } from '../switch.ts'

const RULES = `rules:
  - match: { command: '*http.server*' }
    name: orders
    scheme: http
    metadata: { team: shop, metrics-path: /metrics.txt }
    checks: [{ target: 'http:/', interval: 1s, timeout: 500ms, failures: 2 }]
  - match: { port: 9100 }
    ignore: true
`
/** Two failed checks take 2.5 s. The proxies then ask again within 2 s; the rest is for a busy machine. */
const LEAVES_WITHIN_MS = 8_000
const REGISTRY = 'http://127.0.0.1:7070'
const PROXIES = { HAProxy: 'http://127.0.0.1:8080/', nginx: 'http://127.0.0.1:8081/' }

let folder: TemporaryFolder
let network: Switch
/** Runs the node, the proxies and Prometheus. */
let front: Machine
const machines: Machine[] = []
const programs = new Map<string, Child>()

async function file(name: string, text: string): Promise<string> {
  const path = join(folder.path, name)
  await mkdir(join(path, '..'), { recursive: true })
  await writeFile(path, text)
  return path
}

async function openMachine(hostname: string): Promise<Machine> {
  const machine = await Machine.open(network, hostname)
  machines.push(machine)
  return machine
}

async function startWebMachine(hostname: string): Promise<void> {
  const machine = await openMachine(hostname)
  await file(`${hostname}/index.html`, `${hostname}\n`)
  await file(`${hostname}/metrics.txt`, `orders_open{from="${hostname}"} 1\n`)
  const serve = ['python3', '-m', 'http.server', '--directory', join(folder.path, hostname)]
  programs.set(hostname, machine.start([...serve, '9000']))
  // The rule takes this one too, but it is of no use to the front.
  machine.start([...serve, '--bind', '127.0.0.1', '9001'])
  const exporter = await debianPackage('prometheus-node-exporter')
  const collectors = ['--collector.disable-defaults', '--collector.uname']
  machine.start([join(exporter, 'usr/bin/prometheus-node-exporter'), ...collectors])
  const server = `http://${front.address}:7070`
  machine.start(rollcall('agent', '--server', server, '--config', await file('rules.yaml', RULES)))
}

/** `edit` changes the configurations of the manual. Returns HAProxy. */
async function startProxies(machine: Machine, edit = (text: string) => text): Promise<Child> {
  const example = (language: string) => edit(inManual('use/load-balancers.md', language))
  const ownFile = (name: string, text: string) => file(`${machine.hostname}/${name}`, text)
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${kind};`,
  )
  // The manual has the same port for both proxies.
  const server = example('nginx').replace(':8080', ':8081')
  const whole = `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http { access_log off; ${paths.join(' ')} ${server} }`
  const nginx = join(await debianPackage('nginx'), 'usr/sbin/nginx')
  const config = await ownFile('nginx.conf', whole)
  machine.start([nginx, '-e', 'stderr', '-p', join(config, '..'), '-c', config])
  return startHaproxy(machine, await ownFile('haproxy.cfg', example('haproxy')))
}

async function startPrometheus(): Promise<void> {
  const config = `global: { scrape_interval: 1s }\n${inManual('use/prometheus.md', 'yaml')}`
  front.start([
    join(await debianPackage('prometheus'), 'usr/bin/prometheus'),
    `--config.file=${await file('prometheus.yml', config)}`,
    `--storage.tsdb.path=${join(folder.path, 'tsdb')}`,
    '--web.listen-address=127.0.0.1:9090',
  ])
}

beforeAll(async () => {
  folder = await temporaryFolder()
  network = await Switch.open()
  front = await openMachine('front')
  const listen = ['--http', '0.0.0.0:7070', '--insecure', '--dns', '0.0.0.0:8600']
  const node = front.start(rollcall('server', ...listen, '--data', join(folder.path, 'data')))
  await node.line('where it listens', (line) => /^listening on/.exec(line)?.[0])
  await startWebMachine('web-1')
  await startWebMachine('web-2')
  await startProxies(front)
  await startPrometheus()
})

beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    process.stderr.write(machines.map(({ log }) => `${log}\n`).join(''))
  })
})

afterAll(async () => {
  for (const each of [...machines, network, folder]) await each[Symbol.asyncDispose]()
})

/** Returns the different answers to 12 requests. A request that hangs has an empty answer. */
async function answersOf(proxy: string): Promise<string[]> {
  const answers = await Promise.all(Array.from({ length: 12 }, () => front.get(proxy)))
  return [...new Set(answers)].sort()
}

const scraped = () => series(front, 'up{job="services"}', 'instance')

test('the agents find the web programs by their rule, and ignore the exporter', async () => {
  const listed = async () => {
    const { instances } = JSON.parse(
      await front.get(`${REGISTRY}/registry/v1/services/orders`),
    ) as {
      instances: { id: string; status: string; addresses: string[] }[]
    }
    return instances
      .map(({ id, status, addresses }) => `${id} ${status} ${addresses.join()}`)
      .sort()
  }
  await becomes(listed, [
    'web-1:9000 up http://10.77.0.2:9000',
    'web-1:9001 up http://127.0.0.1:9001',
    'web-2:9000 up http://10.77.0.3:9000',
    'web-2:9001 up http://127.0.0.1:9001',
  ])
  const all = await front.get(`${REGISTRY}/registry/v1/instances?q=web-`)
  expect([all.includes(':9000'), all.includes(':9100')]).toEqual([true, false])
})

test.each(Object.entries(PROXIES))('%s balances over both through DNS', async (_, proxy) => {
  await becomes(() => answersOf(proxy), ['web-1', 'web-2'])
})

test('Prometheus scrapes both programs and both machines, and no loopback address', async () => {
  await becomes(() => series(front, 'orders_open{namespace="pool"}', 'from', 'service', 'team'), {
    'web-1 orders shop': '1',
    'web-2 orders shop': '1',
  })
  await becomes(scraped, { '10.77.0.2:9000': '1', '10.77.0.3:9000': '1' })
  await becomes(() => series(front, 'node_uname_info{namespace="pool"}', 'instance', 'nodename'), {
    'web-1 web-1': '1',
    'web-2 web-2': '1',
  })
})

test('a program that hangs leaves the traffic, with its reason, and returns', async () => {
  const program = programs.get('web-2')
  if (!program) throw new Error('web-2 was not started.')
  const resume = hang(program)
  const both = () => Promise.all(Object.values(PROXIES).map(answersOf))
  await becomes(both, [['web-1'], ['web-1']], LEAVES_WITHIN_MS)
  expect(await both()).toEqual([['web-1'], ['web-1']])

  const why = await front.output(rollcall('explain', 'orders', 'web-2:9000', '--server', REGISTRY))
  expect(why).toMatch(/down.*timeout after 0\.5 s/s)
  await becomes(scraped, { '10.77.0.2:9000': '1', '10.77.0.3:9000': '0' })

  resume()
  const all = ['web-1', 'web-2']
  await becomes(both, [all, all])
  await becomes(scraped, { '10.77.0.2:9000': '1', '10.77.0.3:9000': '1' })
})

describe('with 100 instances, and the proxies on another machine than the node', () => {
  const hosts = Array.from({ length: 100 }, (_, at) => `10.77.0.${at + 101}`)
  const ANSWER_WITH_ADDRESS = `require('node:http')
    .createServer(({ socket }, response) => response.end(socket.localAddress + '\\n'))
    .listen(9000, '0.0.0.0')`
  let balancer: Machine
  let haproxy: Child

  /** Returns the different answers to so many requests that a random choice misses no instance. */
  async function reached(proxy: string): Promise<string[]> {
    // curl repeats the request for each number, and does not send the fragment.
    const text = await balancer.get(`${proxy}#[1-2000]`)
    return [...new Set(text.split('\n').filter(Boolean))].sort()
  }

  beforeAll(async () => {
    const many = await openMachine('many')
    const lines = hosts.map((host) => `address add ${host}/24 dev eth0\n`)
    await many.start(['ip', '-batch', await file('addresses', lines.join(''))]).succeed()
    many.start([process.execPath, '-e', ANSWER_WITH_ADDRESS])
    const put = ['--next', '--silent', '--fail', '--noproxy', '*', '-X', 'PUT', '--data']
    const calls = hosts.flatMap((Address) => [
      ...put,
      JSON.stringify({ Name: 'large', ID: Address, Address, Port: 9000 }),
      `${REGISTRY}/v1/agent/service/register`,
    ])
    await front.start(['curl', '--fail-early', ...calls.slice(1)]).succeed()
    balancer = await openMachine('balancer')
    haproxy = await startProxies(balancer, (text) =>
      text.replaceAll('orders', 'large').replaceAll('127.0.0.1:8600', `${front.address}:8600`),
    )
  })

  test.each(Object.entries(PROXIES))('%s reaches all of them', async (_, proxy) => {
    await becomes(() => reached(proxy), hosts)
  })

  test('HAProxy drops only the instance that is deregistered', async () => {
    const [gone, ...others] = hosts
    await front.get(`${REGISTRY}/v1/agent/service/deregister/${gone}`, ['-X', 'PUT'])
    for (const proxy of Object.values(PROXIES)) await becomes(() => reached(proxy), others)
    expect(haproxy.output.match(/is going DOWN/g)).toHaveLength(1)
  })
})
