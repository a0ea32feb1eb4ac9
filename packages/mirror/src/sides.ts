/**
 * Creates both sides of a mirror for each system.
 *
 * @module
 */

import { invalidArgument, NACOS_PUBLIC, nacosServiceName, storedName } from '@rollcall/protocol'
import type { Address, System } from './addresses.ts'
import { ConsulSide } from './consul-side.ts'
import { isCopyOf } from './copies.ts'
import type { NamedSide } from './direction.ts'
import type { Endpoint } from './endpoint.ts'
import { EurekaSide } from './eureka-side.ts'
import { kubernetesPairings, type KubernetesOptions } from './kubernetes/index.ts'
import type { MirrorPair } from './mirror.ts'
import { partsOf } from './nacos/nacos-catalog.ts'
import { NacosFrontSide } from './nacos/nacos-front-side.ts'
import { NacosLogin } from './nacos/nacos-login.ts'
import { NacosSide } from './nacos/nacos-side.ts'
import { refusalToRead } from './refused-services.ts'
import { readNodes } from './rollcall-nodes.ts'
import type { Side, SideEntry } from './side.ts'

export interface SidesOptions extends KubernetesOptions {
  readonly own: Address
  readonly other: Address
  readonly connect: (address: Address) => Endpoint
  /** Connects to the native API of Rollcall. */
  readonly native: () => Endpoint
  readonly group?: readonly string[]
  readonly renewMs: number
}

type Pair = Readonly<Record<'rollcall' | 'other', NamedSide<Side>>>

/**
 * Returns the pairs of sides to mirror: one for each namespace with Nacos, one for each direction
 * with Kubernetes, and otherwise a single pair.
 */
export async function pairingsOf(system: System, options: SidesOptions): Promise<MirrorPair[]> {
  const { only, wants, other: address, connect } = options
  if (system === 'kubernetes') {
    return kubernetesPairings({ cluster: connect(address), native: options.native() }, options)
  }
  const pairs = system === 'nacos' ? await nacosSides(options) : [plainSides(system, options)]
  return pairs.map(({ rollcall, other }) => ({
    ways: [
      { source: other, target: rollcall, wants, isToRollcall: true },
      { source: rollcall, target: other, wants, isToRollcall: false },
    ].filter(({ isToRollcall }) => only === undefined || isToRollcall === (only === 'to-rollcall')),
  }))
}

function plainSides(system: System, options: SidesOptions): Pair {
  const { own, other, connect, ttlMs, renewMs } = options
  const [name, Kind] =
    system === 'eureka' ? (['Eureka', EurekaSide] as const) : (['Consul', ConsulSide] as const)
  const sideAt = (address: Address) =>
    new Kind(connect(address), { ttlMs, renewMs, isRollcall: address === own })
  // `ConsulSide` checks its rights itself, since Consul's own lists have the same gaps.
  const native = system === 'eureka' ? options.native() : undefined
  const refusalOf =
    native && ((app: string) => refusalToRead(native, { service: storedName(app.toLowerCase()) }))
  return {
    rollcall: { name: 'Rollcall', side: sideAt(own), refusalOf },
    other: { name, side: sideAt(other) },
  }
}

async function nacosSides(options: SidesOptions): Promise<Pair[]> {
  const { own, other, connect, name, only, ttlMs, wants, clock, report } = options
  const namespaces = [...new Set(options.namespace ?? [NACOS_PUBLIC])]
  const groups = options.group && [...new Set(options.group)]
  const login = other.account && new NacosLogin(other.account, clock)
  const front = connect(own)
  const native = options.native()
  const address = { ...other, token: () => login?.token }
  const targets = only === 'to-rollcall' ? [] : other.servers
  const nacos = {
    endpoint: connect(address),
    servers: new Map(targets.map((one) => [one.url, connect({ ...address, servers: [one] })])),
    isCopy: (host: SideEntry) => isCopyOf(host, { name, wants, isToRollcall: false }),
  }
  if (namespaces.length > 1 && namespaces.includes(NACOS_PUBLIC)) {
    const { env } = await readNodes(native)
    if (env !== NACOS_PUBLIC && namespaces.includes(env)) {
      throw invalidArgument(
        `The nodes have the env "${env}", so that namespace and "${NACOS_PUBLIC}" are the same in Rollcall. Mirror only one of them, or give the nodes another --env.`,
      )
    }
  }
  return namespaces.map((namespace) => {
    const named = (side: string) => (namespace === NACOS_PUBLIC ? side : `${side} (${namespace})`)
    const place = { namespace, groups, ttlMs }
    return {
      rollcall: {
        name: named('Rollcall'),
        side: new NacosFrontSide({ ...place, endpoint: front, native }),
        refusalOf: (service) =>
          refusalToRead(native, {
            service: storedName(nacosServiceName(partsOf(service))),
            env: namespace === NACOS_PUBLIC ? undefined : storedName(namespace),
          }),
      },
      other: {
        name: named('Nacos'),
        side: new NacosSide({ ...place, ...nacos, wants, login, clock, report }),
      },
    }
  })
}
