/**
 * Starts the programs that were built for Nacos, with the settings that their users would write.
 *
 * @module
 */

import { join } from 'node:path'
import { FROM_SOURCE, type Child } from '@rollcall/runtime/testing'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { NODES, TOKEN, type Host, type Site } from './site.ts'

type Settings = Readonly<Record<string, string>>

interface JavaProgram {
  readonly host: Host
  /** The folder of its sources, then Maven's options. */
  readonly build: readonly [string, ...string[]]
  readonly system?: Settings
  /** Its class, then its arguments. */
  readonly main: readonly string[]
}

const JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xmx128m']
const ADDRESSES = NODES.map((node) => `${node}:8848`)
const RELEASES = { 2: '2.5.1', 3: '3.2.1' } as const
const LOGIN = { username: 'any', password: TOKEN }

const pairs = (prefix: string, settings: Settings): string[] =>
  Object.entries(settings).map(([name, value]) => `${prefix}${name}=${value}`)

/** Starts the application that also runs on Eureka and Consul, with Spring Cloud Alibaba's starters. */
export function startSpring(site: Site): Promise<Child> {
  const registry = { 'server-addr': ADDRESSES.join(), ...LOGIN }
  const rules = { ...registry, 'data-id': 'orders-flow-rules', 'rule-type': 'flow' }
  const settings = {
    'application.name': 'orders',
    'config.import': 'nacos:orders.properties',
    // Otherwise the balancer keeps a list for 35 s, which would hide a wrong one.
    'cloud.loadbalancer.cache.enabled': 'false',
    'cloud.sentinel.transport.dashboard': 'r3:8848',
    'cloud.sentinel.eager': 'true',
  }
  const args = [
    ...pairs('--spring.', settings),
    ...pairs('--spring.cloud.nacos.', registry),
    ...pairs('--spring.cloud.sentinel.datasource.flow.nacos.', rules),
  ]
  const build = ['../migrated/spring', '-Pnacos'] as const
  return startJava(site, { host: 'spring', build, main: ['shop.Shop', ...args] })
}

/** The registry is also Dubbo's centre for configuration and metadata, as by default. */
export function startDubbo(site: Site, role: 'provider' | 'consumer'): Promise<Child> {
  const system = {
    'dubbo.application.name': `greeter-${role}`,
    'dubbo.registry.address': `nacos://${ADDRESSES[0]}?backup=${ADDRESSES.slice(1).join()}`,
  }
  return startJava(site, { host: role, build: ['dubbo'], system, main: ['greeter.Greeter', role] })
}

/** Starts `client/Client.java` on the machine `java-2` or `java-3`. */
export function startClient(site: Site, release: keyof typeof RELEASES): Promise<Child> {
  return startJava(site, {
    host: `java-${release}`,
    build: ['client', `-Dnacos=${RELEASES[release]}`],
    main: ['Client', ...pairs('', { serverAddr: ADDRESSES.join(), ...LOGIN })],
  })
}

/** Starts a client of the node on the machine `tls`, on that machine. */
export function startTlsClient(site: Site, ca: string): Promise<Child> {
  const system = {
    'nacos.remote.client.rpc.tls.enable': 'true',
    'nacos.remote.client.rpc.tls.trustCollectionChainPath': `file:${ca}`,
    // The login is a request by HTTPS, which has its own settings.
    'tls.enable': 'true',
    'tls.client.authServer': 'true',
    'tls.client.trustCertPath': ca,
  }
  return startJava(site, {
    host: 'tls',
    build: ['client', `-Dnacos=${RELEASES[3]}`],
    system,
    main: ['Client', ...pairs('', { serverAddr: 'https://tls:8848', ...LOGIN })],
  })
}

/** Starts the service `cart` on Rollcall's SDK. */
export function startSdk(site: Site): Child {
  const script = join(import.meta.dirname, '../migrated/sdk-shop.ts')
  return site.on('sdk').start([process.execPath, ...FROM_SOURCE, script, 'cart'], {
    ROLLCALL_SERVER: ADDRESSES.map((address) => `http://${address}`).join(),
    ROLLCALL_TOKEN: TOKEN,
  })
}

async function startJava(site: Site, { host, build, system, main }: JavaProgram): Promise<Child> {
  const [source, ...options] = build
  const classPath = await buildJava(join(import.meta.dirname, source), options)
  const properties = pairs('-D', {
    // Nacos, Dubbo and Sentinel write their logs and snapshots below the home folder.
    'user.home': site.path(`home-of-${host}`),
    'org.slf4j.simpleLogger.defaultLogLevel': 'warn',
    ...system,
  })
  const child = site.on(host).start(['java', ...JVM, ...properties, '-cp', classPath, ...main])
  const hasStarted = (line: string) => /^started$|Started Shop/.test(line) || undefined
  await child.line('that it runs', hasStarted, 300_000)
  return child
}
