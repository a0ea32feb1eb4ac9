import type { Reloads, Surroundings } from '@rollcall/runtime'
import type { Config } from '../config/index.ts'
import type { NodeFiles } from './gauges.ts'

export interface NodeOptions extends Surroundings {
  readonly config: Config
  readonly reloads?: Reloads | undefined
  readonly configReload?: NodeFiles['config']
  /** Called once, with the address of the node, when it is ready. */
  readonly onReady?: (url: string) => void
  /** Aborting this signal cuts short the delay before a stop. */
  readonly hurry?: AbortSignal | undefined
}
