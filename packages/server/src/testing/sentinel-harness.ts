import { silentLog, systemClock, type Clock } from '@rollcall/runtime'
import {
  CommandPort,
  Origins,
  SentinelCallers,
  SentinelDirectory,
  SentinelTraffic,
  type CommandPortOptions,
  type SentinelDirectoryOptions,
} from '../bridges/index.ts'
import { CallRule } from '../security/index.ts'
import { LinkedShares } from './linked-shares.ts'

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

export const ORIGINS = new Origins(() => RULE, [''])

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
  return new SentinelTraffic({ node, callers, port: createCommandPort(), shares, clock })
}

/** It calls the machines on loopback whose heartbeat came from there. */
export function createCommandPort(options: Partial<CommandPortOptions> = {}): CommandPort {
  const defaults = { rule: () => RULE, socketsMax: 64, onCall: () => {}, clock: systemClock }
  return new CommandPort({ ...defaults, ...options })
}
