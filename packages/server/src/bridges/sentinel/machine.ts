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
import type { SentinelRecord, StoredMachine } from '../../catalog/index.ts'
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

/**
 * Whether the heartbeat says that the machine is a gateway. A gateway may also omit its type, so
 * false is not conclusive.
 */
export function reportsGateway({ appType }: Pick<Heartbeat, 'appType'>): boolean {
  return GATEWAY_TYPES.includes(appType)
}

export function sentinelIdOf({ ip, port }: MachineAddress): string {
  return `${ip}:${port}`
}

/**
 * Parses the id `IP:PORT`. Returns undefined for an instance that is not a machine, which only the
 * native API can register.
 */
export function machineAddressOf(id: string): MachineAddress | undefined {
  const colon = id.lastIndexOf(':')
  const ip = id.slice(0, colon)
  const port = id.slice(colon + 1)
  return isIP(ip) !== 0 && PORT.test(port) ? { ip, port: Number(port) } : undefined
}

export function heartbeatFacts({ ip, port, hostname, appType, version }: Heartbeat): FactsRequest {
  const host = isIP(ip) === 6 ? `[${ip}]` : ip
  return {
    // Sentinel's dashboard lists a machine with port 0, but nothing can connect to it.
    addresses: port === 0 ? [] : [`http://${host}:${port}`],
    hostname,
    version,
    metadata: appType === 0 ? {} : { [APP_TYPE]: String(appType) },
  }
}

/** Returns the record of an instance that was registered with `heartbeatFacts`. */
export function recordOf({ record }: ShownInstance): SentinelRecord {
  const { hostname, version, metadata } = record.content
  const appType = Number(metadata[APP_TYPE] ?? 0)
  return { hostname, version, appType: Number.isSafeInteger(appType) ? appType : 0 }
}

export interface HealthOptions {
  /** The id of this node. */
  readonly node: string
  /** Whether other nodes have the same catalog. */
  readonly isShared: boolean
  readonly unhealthyAfterMs: number
}

/** Whether this node decides about a machine in the plane, and writes its record. */
export function decides({ record }: ShownInstance, { node, isShared }: HealthOptions): boolean {
  return !isShared || record.life.home.node === node
}

/**
 * Returns when an unhealthy machine in the plane sent its last heartbeat, in epoch milliseconds.
 * Returns undefined for a healthy machine.
 *
 * A machine without heartbeats disappears from the instance plane, unless protection holds it there.
 * Only the home of the instance knows that it is held. So the home writes the time of the last
 * heartbeat to the catalog, where the other nodes read it.
 */
export function silentSinceMs(
  shown: ShownInstance,
  stored: StoredMachine | undefined,
  options: HealthOptions,
): number | undefined {
  if (shown.heldSinceMs > 0) return shown.heldSinceMs - options.unhealthyAfterMs
  const seenAtMs = stored?.seenAtMs
  if (seenAtMs === undefined || decides(shown, options)) return undefined
  // A machine that has registered since is healthy, although its home has not updated the record yet.
  return shown.record.content.registeredAtMs > seenAtMs ? undefined : seenAtMs
}
