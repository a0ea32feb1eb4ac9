/**
 * The parts of a node that list and call the machines of Sentinel.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { together, untilAborted, type Actor } from '@rollcall/runtime'
import { CommandPort } from '@rollcall/sentinel'
import {
  AppMachines,
  callRefusal,
  Origins,
  RuleDelivery,
  SentinelCallers,
  SentinelDirectory,
  SentinelTraffic,
  type CallingNodes,
  type MachinePort,
  type NodeShares,
  type SentinelDirectoryOptions,
} from '../bridges/index.ts'
import type { Catalog } from '../catalog/index.ts'
import type { Config } from '../config/index.ts'
import type { CallRule } from '../security/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import { openFilesMax } from './open-files.ts'

export interface SentinelOptions extends Omit<SentinelDirectoryOptions, 'origins' | 'settings'> {
  readonly config: Config
  readonly catalog: Catalog
  readonly metrics: Metrics
  readonly nodes: CallingNodes
  readonly shares: NodeShares
  readonly rule: () => CallRule
}

export interface SentinelParts {
  readonly directory: SentinelDirectory
  readonly traffic: SentinelTraffic
  readonly delivery: RuleDelivery
  readonly machines: AppMachines
  readonly all: Actor
}

const SOCKETS_MAX = 4_096
/** The share of the open-file limit that calls to Sentinel machines may use. */
const FILES = 0.125

export function createSentinel(options: SentinelOptions): SentinelParts {
  const { config, metrics, rule } = options
  const origins = new Origins(rule, secretsOf(config))
  const directory = new SentinelDirectory({ ...options, origins, settings: config.sentinel })
  const callers = new SentinelCallers({ ...options, node: config.id, directory, origins })
  const port: MachinePort = new CommandPort({
    ...options,
    refusal: (machine) => callRefusal(rule(), machine),
    socketsMax: Math.min(SOCKETS_MAX, Math.floor(openFilesMax() * FILES)),
    onCall: (outcome) => {
      metrics.sentinelCalls[outcome].inc()
    },
  })
  const traffic = new SentinelTraffic({ ...options, node: config.id, directory, callers, port })
  const parts = { ...options, node: config.id, directory, callers, port }
  const delivery = new RuleDelivery({ ...parts, onRestored: () => metrics.sentinelRestored.inc() })
  const machines = new AppMachines({ ...parts, delivery })
  const closing: Actor = { run: (signal) => untilAborted(signal).then(() => port.close()) }
  const all = together(directory, delivery, closing)
  return { directory, traffic, delivery, machines, all }
}

/**
 * Returns the secrets that sign the origins of heartbeats. Without a cluster secret, a node with a
 * token or an access file has no peers, so it uses a random secret. A node with neither admits any
 * peer, so it uses an empty secret.
 */
function secretsOf({ clusterSecret, oldClusterSecret, token, access }: Config): readonly string[] {
  const own = clusterSecret ?? ((token ?? access) === undefined ? '' : randomUUID())
  return oldClusterSecret === undefined ? [own] : [own, oldClusterSecret]
}
