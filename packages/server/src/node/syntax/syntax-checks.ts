/**
 * Parses the values that callers write below a prefix with a syntax rule. A parser cannot yield,
 * and a megabyte takes tenths of a second, so all but short values are parsed in a worker thread.
 *
 * @module
 */

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { invalidArgument, keyFormatOf, RegistryError } from '@rollcall/protocol'
import { threadOptions, within, type Clock } from '@rollcall/runtime'
import { RELEASE_FILES } from '@rollcall/runtime/installed-files'
import type { CheckedValue } from '../../catalog/index.ts'
import { firstRefusal, type Refusal } from './first-refusal.ts'

/** The part of a `Worker` that is used. */
export type SyntaxThread = NodeJS.EventEmitter & Pick<Worker, 'postMessage' | 'terminate'>

interface Job {
  readonly values: readonly CheckedValue[]
  readonly bytes: number
  readonly settle: (refusal: Promise<Refusal | undefined>) => void
}

/**
 * Values up to this total size are parsed on the main thread. That takes about as long as the rest
 * of their request.
 */
const AT_ONCE_MAX_BYTES = 1_024
const WAITING_MAX_BYTES = 16 * 1_024 * 1_024
const PARSE_MAX_MS = 10_000
const HEAP_MAX_MIB = 256
/** A thread that is idle for this long is terminated, which frees its memory. */
const IDLE_MS = 30_000

function startWorker(): Worker {
  const resourceLimits = { maxOldGenerationSizeMb: HEAP_MAX_MIB }
  const worker = new Worker(RELEASE_FILES.threadEntry('syntax-worker', import.meta.url), {
    ...threadOptions(process),
    resourceLimits,
  })
  worker.unref()
  return worker
}

export class SyntaxChecks {
  readonly #clock: Clock
  readonly #start: () => SyntaxThread
  readonly #waiting: Job[] = []
  #thread: SyntaxThread | undefined
  #isBusy = false
  #cancelIdle: (() => void) | undefined

  constructor(clock: Clock, start: () => SyntaxThread = startWorker) {
    this.#clock = clock
    this.#start = start
  }

  /**
   * Checks the syntax of values. Rejects with `invalid_argument` for the first invalid value, or
   * with `limit_exceeded` or `unavailable`.
   */
  readonly check = async (given: readonly CheckedValue[]): Promise<void> => {
    const values = given.filter(({ key, flags }) => keyFormatOf(key, flags) !== undefined)
    // Count the keys as well, because an empty value also takes time.
    const bytes = values.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
    const refusal =
      bytes <= AT_ONCE_MAX_BYTES ? firstRefusal(values) : await this.#enqueue(values, bytes)
    if (refusal) throw invalidArgument(refusal.message, refusal.details)
  }

  #enqueue(values: readonly CheckedValue[], bytes: number): Promise<Refusal | undefined> {
    if (this.#waiting.reduce((sum, job) => sum + job.bytes, bytes) > WAITING_MAX_BYTES) {
      const message = 'Too many values are waiting for a syntax check; try again in a moment.'
      throw new RegistryError('unavailable', message)
    }
    return new Promise((settle) => {
      this.#waiting.push({ values, bytes, settle })
      // Smallest first, so that one caller's large files do not hold up the small files of others.
      this.#waiting.sort((one, other) => one.bytes - other.bytes)
      if (!this.#isBusy) void this.#work()
    })
  }

  async #work(): Promise<void> {
    this.#isBusy = true
    this.#cancelIdle?.()
    for (let job = this.#waiting.shift(); job; job = this.#waiting.shift()) {
      const answer = this.#ask(job.values)
      job.settle(answer)
      await answer.catch(() => this.#end())
    }
    this.#isBusy = false
    this.#cancelIdle = this.#clock.after(IDLE_MS, () => this.#end(), 'background')
  }

  async #ask(values: readonly CheckedValue[]): Promise<Refusal | undefined> {
    try {
      const thread = (this.#thread ??= this.#start().on('error', () => {}))
      thread.postMessage(values, [])
      const answer = await within(once(thread, 'message'), { clock: this.#clock, ms: PARSE_MAX_MS })
      if (answer) return answer[0] as Refusal | undefined
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      if (code !== 'ERR_WORKER_OUT_OF_MEMORY') {
        const advice = 'check the limits of the node for memory and threads'
        throw new RegistryError('unavailable', `Cannot check the syntax (${message}); ${advice}.`)
      }
    }
    throw new RegistryError(
      'limit_exceeded',
      `The syntax check needs more than ${PARSE_MAX_MS / 1_000} s or ${HEAP_MAX_MIB} MiB; split the value into smaller ones.`,
      { details: { what: 'time and memory of a check of syntax' } },
    )
  }

  #end(): void {
    void this.#thread?.terminate()
    this.#thread = undefined
  }
}
