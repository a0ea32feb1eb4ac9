/**
 * Machines that run a client of Alibaba Sentinel, as instances of the instance plane.
 *
 * The service is the application, and the id is `IP:PORT`. The port accepts Sentinel's commands, not
 * the requests of the application. So the machines have an env of their own: clients that look up a
 * service with the same name must not receive this port.
 *
 * @module
 */

import { isIP } from 'node:net'
import type { SentinelRecord } from '../../catalog/index.ts'
import type { FactsRequest, ShownInstance } from '../../instances/index.ts'

/** The env of all machines, whatever the env of the node. */
export const SENTINEL_ENV = 'infra.sentinel'

export interface SentinelMachine {
  readonly app: string
  /** `IP:PORT`, unique within the application. */
  readonly id: string
  readonly ip: string
  readonly port: number
  readonly hostname: string
}

export type MachineAddress = Pick<SentinelMachine, 'ip' | 'port'>

/** What a client reports about its machine. */
export interface Heartbeat extends Omit<SentinelMachine, 'id'>, Omit<SentinelRecord, 'seenAtMs'> {}

const APP_TYPE = 'appType'
/** Sentinel's own type, and those that Spring Cloud Alibaba sets for its gateway and for Zuul. */
const GATEWAY_TYPES = [1, 11, 12]
const PORT = /^(?:0|[1-9]\d{0,4})$/

/** A gateway may also omit its type. */
export function reportsGateway({ appType }: Pick<Heartbeat, 'appType'>): boolean {
  return GATEWAY_TYPES.includes(appType)
}

export function idOf({ ip, port }: MachineAddress): string {
  return `${ip}:${port}`
}

/** Returns undefined for an instance that is not a machine, which only the native API can register. */
export function addressOf(id: string): MachineAddress | undefined {
  const colon = id.lastIndexOf(':')
  const ip = id.slice(0, colon)
  const port = id.slice(colon + 1)
  return isIP(ip) !== 0 && PORT.test(port) ? { ip, port: Number(port) } : undefined
}

export function factsOf({ ip, port, hostname, appType, version }: Heartbeat): FactsRequest {
  const host = isIP(ip) === 6 ? `[${ip}]` : ip
  return {
    // Sentinel's dashboard lists a machine with port 0, but nothing can connect to it.
    addresses: port === 0 ? [] : [`http://${host}:${port}`],
    hostname,
    version,
    metadata: appType === 0 ? {} : { [APP_TYPE]: String(appType) },
  }
}

/** Returns the record of an instance that was registered with `factsOf`. */
export function recordOf({ record }: ShownInstance): SentinelRecord {
  const { hostname, version, metadata } = record.content
  const appType = Number(metadata[APP_TYPE] ?? 0)
  return { hostname, version, appType: Number.isSafeInteger(appType) ? appType : 0 }
}
