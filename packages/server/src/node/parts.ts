import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { Config } from '../config/index.ts'
import type { Metrics } from '../telemetry/index.ts'

/** What a node gives to each of its large parts. */
export interface NodeParts {
  readonly config: Config
  /** The data folder. */
  readonly folder: string
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly metrics: Metrics
}
