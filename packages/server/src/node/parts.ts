import type { Surroundings } from '@rollcall/runtime'
import type { WorkingMemory } from '../bridges/index.ts'
import type { Config } from '../config/index.ts'
import type { Metrics } from '../telemetry/index.ts'

/** What a node gives to each of its large parts. */
export interface NodeParts extends Surroundings {
  readonly config: Config
  /** The data folder. */
  readonly folder: string
  readonly metrics: Metrics
  readonly workingMemory: WorkingMemory
}
