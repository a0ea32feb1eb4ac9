/**
 * The protocols in which a storm is measured.
 *
 * @module
 */

import type { Application, Target } from './application.ts'
import { ConsulApplication } from './consul-application.ts'
import { NacosApplication } from './nacos-application.ts'
import { NativeApplication } from './native-application.ts'

const APPLICATIONS = {
  consul: ConsulApplication,
  nacos: NacosApplication,
  native: NativeApplication,
} satisfies Record<string, new (target: Target, address: string) => Application>

export type Protocol = keyof typeof APPLICATIONS

export const PROTOCOLS = Object.keys(APPLICATIONS) as readonly Protocol[]

/** The input of the drivers of a storm. */
export interface Aim extends Omit<Target, 'requests' | 'failed'> {
  readonly protocol: Protocol
}

/** Returns the application on a machine. Each machine has its own address on loopback. */
export function applicationOn(machine: number, target: Aim & Target): Application {
  return new APPLICATIONS[target.protocol](target, addressOf(machine))
}

export function addressOf(machine: number): string {
  return `127.1.${Math.floor(machine / 250)}.${1 + (machine % 250)}`
}
