/**
 * Starts the programs that were built for Nacos, with the settings that their users would write.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { cp, mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { FROM_SOURCE, ROOT, type Child } from '@rollcall/runtime/testing'
import { buildJava } from '../../../../bench/src/tools/maven.ts'
import { cachedFolder } from '../../../../scripts/programs/cached-folder.ts'
import { pythonPackage, run } from '../programs.ts'
import { NODES, TOKEN, type Host, type OldSpring, type Sdk, type Shop, type Site } from './site.ts'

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
/** Their `nacos-client` is 1.4.2, 2.2.0 and 2.2.1. */
const OLD_RELEASES: Readonly<Record<OldSpring, Settings>> = {
  'spring-2021-1': { alibaba: '2021.0.1.0', cloud: '2021.0.1', boot: '2.6.3' },
  'spring-2021-5': { alibaba: '2021.0.5.0', cloud: '2021.0.5', boot: '2.6.13' },
  'spring-2022': { alibaba: '2022.0.0.0', cloud: '2022.0.0', boot: '3.0.2' },
}
const PYTHON_RELEASES = { 'python-0': '0.1.17', 'python-1': '1.0.0' } as const
/** Each leaves the program `client` in its folder. */
const BUILDS = {
  rust: 'cargo build --quiet && cp "$CARGO_TARGET_DIR/debug/client" .',
  go: 'go mod tidy && go build -trimpath',
} as const
const LOGIN = { username: 'any', password: TOKEN }
const REGISTRY = { 'server-addr': ADDRESSES.join(), ...LOGIN }
const SHOP_BUILD = ['../migrated/spring', '-Pnacos'] as const

const pairs = (prefix: string, settings: Settings): string[] =>
  Object.entries(settings).map(([name, value]) => `${prefix}${name}=${value}`)

/** Starts the application that also runs on Eureka and Consul, with Spring Cloud Alibaba's starters. */
export function startSpring(site: Site): Promise<Child> {
  const main = [
    ...shop('orders'),
    ...pairs('--spring.cloud.sentinel.', { 'transport.dashboard': 'r3:8848', eager: 'true' }),
    ...rulesFrom('orders-flow-rules', 'flow'),
  ]
  return startJava(site, { host: 'spring', build: SHOP_BUILD, main })
}

/** Starts that application as one of several instances, without a Sentinel dashboard. */
export function startOrders(site: Site, host: Shop): Promise<Child> {
  const main = [...shop('orders'), ...rulesFrom('orders-flow-rules', 'flow')]
  return startJava(site, { host, build: SHOP_BUILD, main })
}

/** Starts that application with an earlier release, as a service with the name of its machine. */
export function startOldSpring(site: Site, host: OldSpring): Promise<Child> {
  const build = [...SHOP_BUILD, ...pairs('-D', OLD_RELEASES[host])] as const
  return startJava(site, {
    host,
    build,
    main: [...shop(host), '--spring.cloud.sentinel.enabled=false'],
  })
}

/** Starts Spring Cloud Gateway. Its balancer caches lists, as it does by default. */
export function startGateway(site: Site): Promise<Child> {
  const main = [
    'edge.Edge',
    ...pairs('--spring.', { 'application.name': 'edge', 'config.import': 'nacos:edge.yaml' }),
    ...pairs('--spring.cloud.nacos.', REGISTRY),
    ...rulesFrom('edge-gateway-rules', 'gw-flow'),
  ]
  return startJava(site, { host: 'edge', build: ['gateway'], main })
}

/** Returns the arguments that give Sentinel a Nacos data source. */
function rulesFrom(dataId: string, type: 'flow' | 'gw-flow'): string[] {
  const source = { ...REGISTRY, 'data-id': dataId, 'rule-type': type }
  return pairs('--spring.cloud.sentinel.datasource.flow.nacos.', source)
}

function shop(name: string): string[] {
  const settings = {
    'application.name': name,
    'config.import': 'nacos:orders.properties',
    // Otherwise the balancer keeps a list for 35 s, which would hide a wrong one.
    'cloud.loadbalancer.cache.enabled': 'false',
  }
  return ['shop.Shop', ...pairs('--spring.', settings), ...pairs('--spring.cloud.nacos.', REGISTRY)]
}

/** Starts the program in `rust/`, `go/` or `python/`. */
export async function startNacosSdk(site: Site, host: Sdk): Promise<Child> {
  const home = site.homeOf(host)
  await mkdir(home)
  const program =
    host === 'rust' || host === 'go'
      ? [await compile(host)]
      : [
          `PYTHONPATH=${await pythonPackage(`nacos-sdk-python==${PYTHON_RELEASES[host]}`)}`,
          'python3',
          join(import.meta.dirname, 'python/client.py'),
        ]
  const command = ['env', `--chdir=${home}`, ...program, ADDRESSES.join(), TOKEN, host]
  return untilStarted(site.on(host).start(command, { HOME: home }))
}

/** Returns all that a listener of a client has printed so far. */
export function receivedBy({ stdout }: Child, kind: 'list' | 'config', name: string): string[] {
  const start = `${kind} ${name} `
  return stdout.filter((line) => line.startsWith(start)).map((line) => line.slice(start.length))
}

/** Returns the path of the program. Builds only if its files have changed. */
async function compile(language: keyof typeof BUILDS): Promise<string> {
  const source = join(import.meta.dirname, language)
  const hash = createHash('sha256')
  for (const name of (await readdir(source)).sort()) hash.update(await readFile(join(source, name)))
  const folder = await cachedFolder(
    `${language}/nacos-${hash.digest('hex').slice(0, 12)}`,
    async (cwd) => {
      await cp(source, cwd, { recursive: true })
      const env = { CARGO_TARGET_DIR: join(ROOT, '.cache/cargo') }
      await run(['sh', '-c', BUILDS[language]], { cwd, env })
    },
  )
  return join(folder, 'client')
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
    'user.home': site.homeOf(host),
    'org.slf4j.simpleLogger.defaultLogLevel': 'warn',
    ...system,
  })
  return untilStarted(
    site.on(host).start(['java', ...JVM, ...properties, '-cp', classPath, ...main]),
  )
}

async function untilStarted(child: Child): Promise<Child> {
  const hasStarted = (line: string) => /^started$|Started (Shop|Edge)/.test(line) || undefined
  await child.line('that it runs', hasStarted, 300_000)
  return child
}
