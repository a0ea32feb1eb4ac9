/**
 * DNS queries for services, beside Consul with the same instances on the same core.
 *
 * @module
 */

import { Resolver } from 'node:dns/promises'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { compare, type Contest, type Side } from '../clients/contest.ts'
import { TTL_MS } from '../clients/node.ts'
import { ourNode } from '../suite/measures.ts'
import { MEASURED_CORE, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { CONSUL_ADVICE, consulVersion, startConsul, unlockedPort } from '../tools/consul.ts'
import { runDnsperf, type DnsLoad } from '../tools/dnsperf.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'

const SERVICES = 200
const INSTANCES_EACH = 5
const PORT = 8_080
const TARGET = 2
/** Consul's fastest way to answer: from the cache of its agent. */
const CONSUL_CACHE = { dns_config: { use_cache: true } }

const serviceOf = (n: number): string => `orders-${n}`
const hostsOf = (n: number): string[] =>
  Array.from({ length: INSTANCES_EACH }, (_, at) => `10.1.${n}.${at + 1}`)

/** The resolver of the C library asks for both kinds of addresses. */
const addresses = (service: string): string =>
  `${service}.service.consul A\n${service}.service.consul AAAA\n`
const records = (service: string): string => `_${service}._tcp.service.consul SRV\n`

const LOADS = [
  { measure: 'A and AAAA', linesOf: addresses },
  { measure: 'SRV', linesOf: records },
] as const

export const dnsScenarios: readonly Scenario[] = [
  { name: 'queries', about: 'queries a second, beside Consul', run: queries },
]

async function queries(bench: Bench): Promise<Row[]> {
  const version = await consulVersion()
  if (version === undefined) throw new Error(CONSUL_ADVICE)
  bench.note(`Consul ${version}`)
  const dnsPort = await unlockedPort()
  const args = ['--dns', `127.0.0.1:${dnsPort}`, '--dns-domain', 'consul']
  await using node = await ourNode(bench, { args, collects: false })
  await using plain = await startConsul(MEASURED_CORE)
  await using cached = await startConsul(MEASURED_CORE, CONSUL_CACHE)
  await using folder = await temporaryFolder()
  await fill(node.url, [plain.url, cached.url])
  for (const port of [dnsPort, plain.dnsPort, cached.dnsPort]) await checkAnswers(port)
  const contests: Contest[] = []
  for (const { measure, linesOf } of LOADS) {
    const file = join(folder.path, `${contests.length}.txt`)
    await writeFile(
      file,
      Array.from({ length: SERVICES }, (_, n) => linesOf(serviceOf(n))),
    )
    const rivals = Object.entries({ Consul: plain, 'Consul with its cache': cached }).map(
      ([name, { pid, dnsPort: port }]) => ({
        name,
        target: TARGET,
        side: sideOf(pid, { port, file }),
      }),
    )
    contests.push({ measure, ours: sideOf(node.pid, { port: dnsPort, file }), rivals })
  }
  return await compare(bench, ...contests)
}

function sideOf(pid: number, load: Omit<DnsLoad, 'seconds'>): Side {
  return { pid, run: (seconds) => runDnsperf({ ...load, seconds }) }
}

async function fill(ours: string, consuls: readonly string[]): Promise<void> {
  for (let n = 0; n < SERVICES; n += 1) {
    const service = serviceOf(n)
    const writes = hostsOf(n).flatMap((host, at) => [
      put(`${ours}${API_BASE}/services/${service}/instances/i-${at}`, {
        addresses: [`http://${host}:${PORT}`],
        ttlMs: TTL_MS,
      }),
      ...consuls.map((url) =>
        put(`${url}/v1/catalog/register`, {
          Node: `host-${n}-${at}`,
          Address: host,
          Service: { Service: service, Port: PORT },
        }),
      ),
    ])
    await Promise.all(writes)
  }
}

async function put(url: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(url, { method: 'PUT', headers, body: JSON.stringify(body) })
  const text = await answer.text()
  invariant(answer.ok, `PUT ${url} was refused: ${text}`)
}

/** Without EDNS, Consul answers at most three records. */
async function checkAnswers(port: number): Promise<void> {
  const resolver = new Resolver()
  resolver.setServers([`127.0.0.1:${port}`])
  for (let n = 0; n < SERVICES; n += 1) {
    const hosts = await resolver.resolve4(`${serviceOf(n)}.service.consul`)
    const targets = await resolver.resolveSrv(`_${serviceOf(n)}._tcp.service.consul`)
    const isRight =
      hosts.every((host) => hostsOf(n).includes(host)) && targets.every((one) => one.port === PORT)
    invariant(isRight, `Port ${port} has wrong records for ${serviceOf(n)}: ${hosts.join()}`)
  }
}
