import { silentLog, systemClock, type Clock } from '@rollcall/runtime'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { CommandPort, type CommandPortOptions } from '@rollcall/sentinel'
import {
  AppMachines,
  callRefusal,
  Origins,
  RuleDelivery,
  SentinelCallers,
  SentinelDirectory,
  SentinelTraffic,
  type Callee,
  type MachinePort,
  type DeliveryOptions,
  type SentinelDirectoryOptions,
} from '../../bridges/index.ts'
import { CallRule } from '../../security/index.ts'
import { LinkedShares } from '../instances/linked-shares.ts'

export const SENTINEL_SETTINGS: SentinelDirectoryOptions['settings'] = {
  unhealthyAfterMs: 60_000,
  removeAfterMs: 0,
  hideAppAfterMs: 0,
  removeAppAfterMs: 0,
}

/** The rule of a node on the machine `here`, which listens only on loopback. */
const RULE = new CallRule({
  networks: [],
  trustedProxies: [],
  listensOnlyOnLoopback: true,
  machine: 'here',
  ownAddresses: [],
  registry: [],
})

const ORIGINS = new Origins(() => RULE, [''])

type Required = Pick<SentinelDirectoryOptions, 'instances' | 'catalog' | 'clock'>

/** Creates a directory with the default settings. It does not run yet. */
export function createDirectory(
  options: Required & Partial<SentinelDirectoryOptions>,
): SentinelDirectory {
  const defaults = { isHearing: () => true, settings: SENTINEL_SETTINGS, log: silentLog }
  return new SentinelDirectory({ ...defaults, origins: ORIGINS, ...options })
}

/** Of a single node, which calls as `createCommandPort` does. */
export function createTraffic(directory: SentinelDirectory, clock: Clock): SentinelTraffic {
  const node = 'n1'
  const nodes = { live: [{ id: node, machine: 'here', isStale: false }] }
  const callers = new SentinelCallers({ node, nodes, directory, origins: ORIGINS })
  const shares = new LinkedShares().add(node)
  return new SentinelTraffic({ node, directory, callers, port: createCommandPort(), shares, clock })
}

/** It calls the machines on loopback whose heartbeat came from there. */
export function createCommandPort(options: Partial<CommandPortOptions<Callee>> = {}): MachinePort {
  const refusal = (machine: Callee) => callRefusal(RULE, machine)
  const defaults = { refusal, socketsMax: 64, onCall: () => {}, clock: systemClock }
  return new CommandPort({ ...defaults, ...options })
}

type Planes = Pick<DeliveryOptions, 'instances' | 'catalog' | 'clock'> & {
  readonly directory: SentinelDirectory
}

/** By default, the node `n1` calls all machines. The delivery does not run yet. */
export function createDelivery(options: Planes & Partial<Omit<DeliveryOptions, keyof Planes>>): {
  readonly delivery: RuleDelivery
  readonly machines: AppMachines
} {
  const { node = 'n1', directory } = options
  const live = [{ id: node, machine: 'here', isStale: false }]
  const { nodes = { live, isCutOff: false }, shares = new LinkedShares().add(node) } = options
  const callers = new SentinelCallers({ node, nodes, directory, origins: ORIGINS })
  const defaults = { port: createCommandPort(), onRestored: () => {}, log: silentLog }
  const parts = { ...defaults, ...options, node, nodes, shares, callers }
  const delivery = new RuleDelivery(parts)
  return { delivery, machines: new AppMachines({ ...parts, delivery }) }
}

/** Opens a machine, and registers it with a heartbeat from its own address. */
export async function openMachine(
  directory: Pick<SentinelDirectory, 'beat'>,
  app = 'shop',
): Promise<SentinelStandIn> {
  const machine = await SentinelStandIn.open()
  beat(directory, machine, app)
  return machine
}

export function beat(
  directory: Pick<SentinelDirectory, 'beat'>,
  {
    ip,
    port,
    version = '1.8.8',
    appType = 0,
  }: { ip: string; port: number; version?: string; appType?: number },
  app = 'shop',
): void {
  directory.beat({ app, ip, port, hostname: 'h', appType, version }, ip)
}
