/**
 * The commands `rollcall server`, `rollcall config print` and `rollcall members detach`, and the
 * checks of `rollcall doctor` that need no node.
 *
 * @module
 */

import { statSync } from 'node:fs'
import { hostname } from 'node:os'
import { resolve } from 'node:path'
import { silentLog, start, systemClock, systemRandom, type Reloads } from '@rollcall/runtime'
import { networkAddresses } from '@rollcall/runtime/system'
import {
  CONFIG_FILE_OPTION,
  configEntries,
  FIELDS,
  loadConfig,
  printConfig as configAsYaml,
  readConfigFile,
  stopDelayMs,
  type Environment,
  type Flags,
  type LoadedConfig,
} from './config/index.ts'
import { checkedOf, type CheckResults } from './node/checks/findings.ts'
import { ConfigReload } from './node/config-reload.ts'
import { findOwn } from './node/doctor.ts'
import { expectedCauseOf } from './node/expected-cause.ts'
import type { DetachedFolder } from './node/members/detach.ts'
import { RegistryNode } from './node/node.ts'
import { endsInTime } from './node/stop.ts'
import { unusedOptions } from './node/unused-options.ts'
import { createLog, logLibraryOutput } from './telemetry/index.ts'

export interface CommandSources {
  /** The flags of the command line, by the names of the options in camel case. */
  readonly flags: Flags
  readonly env: Environment
  /** Receives a sentence for each option that has no effect. */
  readonly warn?: (sentence: string) => void
}

export interface RunServerOptions extends CommandSources {
  readonly stdout: (line: string) => void
  /** Receives the token that clients of the node need, from whichever source it comes. */
  readonly onToken?: (token: string) => void
  /** Requests to reload. Each request makes the node read its files again. */
  readonly reloads?: Reloads
  /** Aborting stops the node. */
  readonly signal: AbortSignal
  /** Aborting this signal ends the stop delay (`stopDelay`) early. */
  readonly hurry?: AbortSignal | undefined
}

/**
 * The time limit for stopping. The parts of a node have shorter limits, so only a slow disk or a
 * bug reaches it.
 */
const STOP_WITHIN_MS = 10_000

/**
 * Runs a node until `signal` aborts, and returns the exit code: 1 when the node did not stop in
 * time, or failed because of a bug. Rejects when the node cannot start. Background work may remain,
 * so the caller has to end the process.
 */
export async function runServer(options: RunServerOptions): Promise<number> {
  const { signal, hurry, flags, env, reloads } = options
  const readFile = rereadingFiles()
  const running = load(options, readFile)
  const { config } = running
  if (config.token !== undefined) options.onToken?.(config.token)
  const log = createLog({ level: config.logLevel })
  using _ = logLibraryOutput(log)
  let isAnnounced = false
  const onReady = (url: string) => {
    if (!isAnnounced) options.stdout(`listening on ${url}`)
    isAnnounced = true
  }
  const loadAgain = () => load({ flags, env }, readFile)
  const configReload = new ConfigReload({ running, load: loadAgain, reloads, log })
  const parts = { clock: systemClock, random: systemRandom, log, onReady, reloads, configReload }
  const run = async (): Promise<void> => {
    await using _reloading = start(configReload)
    let node: RegistryNode
    do {
      node = new RegistryNode({ config, hurry, ...parts })
      await node.run(signal)
    } while (node.hasChangedCluster && !signal.aborted)
  }
  const limit = { signal, withinMs: stopDelayMs(config) + STOP_WITHIN_MS, clock: systemClock }
  try {
    if (await endsInTime(run(), limit)) return 0
    log.error({ withinMs: limit.withinMs }, 'the node did not stop in time')
  } catch (error) {
    const cause = expectedCauseOf(error)
    if (cause) throw cause
    log.error({ err: error }, 'the process failed; this is a bug')
  }
  return 1
}

/** Prints the effective configuration with the origin of each value; secrets are masked. */
export async function printConfig({
  json,
  ...sources
}: CommandSources & { readonly json: boolean }): Promise<string> {
  const loaded = load(sources)
  return json ? JSON.stringify(configEntries(loaded), null, 2) : configAsYaml(loaded)
}

/** Checks the configuration and the machine, without a node. */
export async function checkConfig(sources: CommandSources): Promise<CheckResults> {
  const { config } = load(sources)
  return checkedOf(await findOwn({ config, folder: resolve(config.data), clock: systemClock }))
}

/** Separates a copy of a member's data folder from its cluster. No node may be using the folder. */
export async function detachCopy(sources: CommandSources): Promise<DetachedFolder> {
  const { config } = load(sources)
  // Imported on demand, because the etcd drivers are large.
  const { detachFolder } = await import('./node/members/detach.ts')
  return await detachFolder({ config, clock: systemClock, random: systemRandom, log: silentLog })
}

/** An option of the server, for a command line. */
export interface ServerOption {
  /** The flag, such as `--http`. */
  readonly flag: string
  /** The name of the value after the flag; a switch has none. */
  readonly argument?: string
  readonly description: string
  readonly env: string
}

export const serverOptions: readonly ServerOption[] = [
  {
    flag: CONFIG_FILE_OPTION.flagName,
    argument: CONFIG_FILE_OPTION.placeholder,
    description: CONFIG_FILE_OPTION.description,
    env: CONFIG_FILE_OPTION.envName,
  },
  ...FIELDS.flatMap(({ flagName, placeholder, description, envName, defaultText }) => {
    if (flagName === undefined) return []
    const option = {
      flag: flagName,
      description: `${description} Default: ${defaultText}.`,
      env: envName,
    }
    return placeholder === undefined ? option : { ...option, argument: placeholder }
  }),
]

/** Returns a reader that keeps the text of a pipe, such as `/dev/stdin`, which cannot be read twice. */
function rereadingFiles(): typeof readConfigFile {
  let ofPipe: string | undefined
  return (path) => {
    if (ofPipe === undefined && !statSync(path).isFile()) ofPipe = readConfigFile(path)
    return ofPipe ?? readConfigFile(path)
  }
}

function load({ flags, env, warn }: CommandSources, readFile = readConfigFile): LoadedConfig {
  const loaded = loadConfig({
    flags,
    env,
    readFile,
    hostname: hostname(),
    machineAddresses,
  })
  for (const sentence of unusedOptions(loaded)) warn?.(sentence)
  return loaded
}

/**
 * Returns the external IP addresses of the machine. If there are none, as in a sandbox, the node
 * needs `advertise`, and reports that.
 */
function machineAddresses(): readonly string[] {
  return networkAddresses().flatMap(({ internal, address }) => (internal ? [] : address))
}
