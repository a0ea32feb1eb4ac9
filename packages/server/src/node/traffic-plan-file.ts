/**
 * The file with the traffic plans. It is checked every two seconds, since file system notifications
 * are unreliable on the mounts that are typical for configuration.
 *
 * @module
 */

import { readFile, stat } from 'node:fs/promises'
import { decodeText } from '@rollcall/protocol'
import {
  isSystemError,
  Pauses,
  type Reloads,
  type Actor,
  type Clock,
  type Logger,
} from '@rollcall/runtime'
import { parsePlans, TrafficPlans, type TrafficPlan } from '../fronts/bilibili/index.ts'

const LOOK_EVERY_MS = 2_000
const FILE_MAX_BYTES = 4 * 1_024 * 1_024
/** The format has this field for comments. */
const REMARK = /"remark"[ \t]*:[ \t]*"(?:[^"\\\n]|\\.)*"/g
const NO_FILE = 'none'
const UNUSABLE = 'cannot use the file of traffic plans; keeping the current plans'

export interface TrafficPlanFileOptions {
  /** The file may be missing, which means no plans. */
  readonly path: string
  readonly clock: Pick<Clock, 'sleep'>
  readonly log: Logger
  readonly reloads?: Reloads | undefined
}

export class TrafficPlanFile implements Actor {
  readonly plans = new TrafficPlans()
  readonly #options: TrafficPlanFileOptions
  /** The fingerprint of the file with the current plans. */
  #inUse = NO_FILE
  /** The last error that was logged, to log each only once. */
  #trouble: string | undefined

  constructor(options: TrafficPlanFileOptions) {
    this.#options = options
  }

  /** Follows the file until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const pauses = new Pauses(this.#options.clock, this.#options.reloads)
    do await this.look()
    while (await pauses.sleep(LOOK_EVERY_MS, signal))
  }

  /**
   * Loads the plans if the file has changed. Logs an unusable file once and keeps the current plans.
   */
  async look(): Promise<void> {
    const plans = await this.#readPlans()
    if (!plans) return
    const { path, log } = this.#options
    log.info({ path, concerned: this.plans.replace(plans) }, 'loaded the traffic plans')
  }

  /** Returns undefined if the file is unchanged or unusable. */
  async #readPlans(): Promise<readonly TrafficPlan[] | undefined> {
    const { path, log } = this.#options
    try {
      const found = await fingerprint(path)
      const isNew = found !== this.#inUse
      const plans = isNew && found !== NO_FILE ? parsePlans(await read(path)) : []
      this.#inUse = found
      this.#trouble = undefined
      return isNew ? plans : undefined
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      if (why !== this.#trouble) log.warn({ path, why }, UNUSABLE)
      this.#trouble = why
      return undefined
    }
  }
}

async function read(path: string): Promise<string> {
  const bytes = await readFile(path)
  if (bytes.length > FILE_MAX_BYTES) throw new Error(`it is larger than ${FILE_MAX_BYTES} bytes`)
  const withoutComments = (text: string): string => text.replaceAll(REMARK, '')
  return decodeText(bytes, { name: 'The file', withoutComments })
}

/** Returns a text that changes whenever the file is written or replaced. */
async function fingerprint(path: string): Promise<string> {
  try {
    const { ino, size, mtimeNs } = await stat(path, { bigint: true })
    return `${ino} ${size} ${mtimeNs}`
  } catch (error) {
    if (isSystemError(error) && error.code === 'ENOENT') return NO_FILE
    throw error
  }
}
