import { silentLog, systemClock } from '@rollcall/runtime'
import {
  CommandPort,
  Origins,
  SentinelDirectory,
  type CommandPortOptions,
  type SentinelDirectoryOptions,
} from '../bridges/index.ts'
import { CallRule } from '../security/index.ts'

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

/** It calls the machines on loopback whose heartbeat came from there. */
export function createCommandPort(options: Partial<CommandPortOptions> = {}): CommandPort {
  const defaults = { rule: () => RULE, socketsMax: 64, onCall: () => {}, clock: systemClock }
  return new CommandPort({ ...defaults, ...options })
}
