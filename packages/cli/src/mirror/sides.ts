/**
 * Creates both sides of a mirror for each system.
 *
 * @module
 */

import { invalidArgument, NACOS_PUBLIC } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { Address, System } from './addresses.ts'
import { ConsulSide } from './consul-side.ts'
import type { Endpoint } from './endpoint.ts'
import { EurekaSide } from './eureka-side.ts'
import type { MirrorOptions } from './mirror.ts'
import { NacosFrontSide } from './nacos-front-side.ts'
import { NacosLogin } from './nacos-login.ts'
import { NacosSide } from './nacos-side.ts'
import { readNodes } from './rollcall-nodes.ts'

export interface SidesOptions extends Pick<MirrorOptions, 'wants' | 'renewMs'> {
  readonly own: Address
  readonly other: Address
  readonly connect: (address: Address) => Endpoint
  /** Connects to the native API of Rollcall. */
  readonly native: () => Endpoint
  readonly namespace?: readonly string[]
  readonly group?: readonly string[]
  readonly ttlMs: number
  readonly clock: Clock
}

type Pair = Pick<MirrorOptions, 'rollcall' | 'other'>

/** Returns one pair, and for Nacos one for each namespace. */
export async function sidesOf(system: System, options: SidesOptions): Promise<Pair[]> {
  if (system === 'nacos') return await nacosSides(options)
  const { own, other, connect, ttlMs, renewMs } = options
  const [name, Side] =
    system === 'eureka' ? (['Eureka', EurekaSide] as const) : (['Consul', ConsulSide] as const)
  const sideAt = (address: Address) =>
    new Side(connect(address), { ttlMs, renewMs, isRollcall: address === own })
  return [
    { rollcall: { name: 'Rollcall', side: sideAt(own) }, other: { name, side: sideAt(other) } },
  ]
}

async function nacosSides(options: SidesOptions): Promise<Pair[]> {
  const { own, other, connect, ttlMs, wants, clock } = options
  const namespaces = [...new Set(options.namespace ?? [NACOS_PUBLIC])]
  const groups = options.group && [...new Set(options.group)]
  const login = other.account && new NacosLogin(other.account, clock)
  const [front, native] = [connect(own), options.native()]
  const nacos = connect({ ...other, token: () => login?.token })
  if (namespaces.length > 1 && namespaces.includes(NACOS_PUBLIC)) {
    const { env } = await readNodes(native)
    if (env !== NACOS_PUBLIC && namespaces.includes(env)) {
      throw invalidArgument(
        `The nodes have the env "${env}", so that namespace and "${NACOS_PUBLIC}" are one in Rollcall. Mirror only one of them, or give the nodes another --env.`,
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
      },
      other: {
        name: named('Nacos'),
        side: new NacosSide({ ...place, endpoint: nacos, wants, login }),
      },
    }
  })
}
