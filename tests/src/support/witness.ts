/**
 * Polls a service on several nodes and records wrong responses.
 *
 * @module
 */

import type { ServiceView } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { call, REPEATED, serviceUrl } from './http.ts'

const EVERY_MS = 50

/** A wrong response. */
export interface Lapse {
  readonly url: string
  /** Monotonic milliseconds since the start of the witness. */
  readonly atMs: number
  /** Expected instances that are missing. */
  readonly absent: readonly string[]
  /** Forbidden instances that are present. */
  readonly undead: readonly string[]
}

/**
 * Polls until it is disposed. A node that does not answer or is not ready is not an error, since
 * clients then use another node.
 */
export class Witness implements AsyncDisposable {
  /** The instances that every response to a later request must include. */
  readonly expected: Set<string>
  /** The instances that no response may include. */
  readonly forbidden = new Set<string>()
  readonly lapses: Lapse[] = []
  readonly #service: string
  readonly #stopping = new AbortController()
  readonly #runs: Promise<void>[] = []
  readonly #answers = new Map<string, number>()
  readonly #sinceMs = systemClock.monotonicMs()

  /** Starts at once. */
  constructor(options: {
    readonly urls: readonly string[]
    readonly service: string
    readonly expected: readonly string[]
  }) {
    this.#service = options.service
    this.expected = new Set(options.expected)
    for (const url of options.urls) this.lookAt(url)
  }

  /** Starts to poll another node. */
  lookAt(url: string): void {
    this.#answers.set(url, 0)
    this.#runs.push(this.#watch(url))
  }

  /** The number of responses of a node. */
  answersOf(url: string): number {
    return this.#answers.get(url) ?? 0
  }

  /** Waits until each of these nodes has answered a new request. */
  async lookAgain(urls: readonly string[] = [...this.#answers.keys()]): Promise<void> {
    // The next response may belong to an earlier request.
    const least = urls.map((url) => [url, this.answersOf(url) + 2] as const)
    const looked = () => least.every(([url, count]) => this.answersOf(url) >= count) || undefined
    await until('the witness has looked again', looked)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort()
    await Promise.all(this.#runs)
  }

  async #watch(url: string): Promise<void> {
    do {
      await this.#look(url)
    } while (await systemClock.sleep(EVERY_MS, this.#stopping.signal))
  }

  async #look(url: string): Promise<void> {
    const forbidden = [...this.forbidden]
    const expected = [...this.expected]
    const seen = await idsAt(url, this.#service)
    if (!seen) return
    this.#answers.set(url, this.answersOf(url) + 1)
    const absent = expected.filter((id) => !seen.has(id) && this.expected.has(id))
    const undead = forbidden.filter((id) => seen.has(id) && this.forbidden.has(id))
    if (absent.length + undead.length === 0) return
    const atMs = Math.round(systemClock.monotonicMs() - this.#sinceMs)
    this.lapses.push({ url, atMs, absent, undead })
  }
}

/** Returns the ids of a service on a node; undefined without a response. */
export async function idsAt(
  url: string,
  service: string,
): Promise<ReadonlySet<string> | undefined> {
  let answer
  try {
    answer = await call(serviceUrl(url, service), REPEATED)
  } catch {
    return undefined // it is stopped, or stands still
  }
  if (answer.status === 503) return undefined
  if (answer.status === 404) return new Set()
  const { instances } = JSON.parse(answer.text) as ServiceView
  return new Set(instances.map(({ id }) => id))
}

/** Waits until each node lists exactly these instances of a service. */
export async function untilAllShow(
  urls: readonly string[],
  shown: { readonly service: string; readonly ids: readonly string[] },
): Promise<void> {
  const { service, ids } = shown
  const wanted = ids.toSorted().join(' ')
  for (const url of urls) {
    let seen = ''
    const shows = async () => {
      seen = [...((await idsAt(url, service)) ?? ['(no answer)'])].toSorted().join(' ')
      return seen === wanted || undefined
    }
    try {
      await until(`${url} shows ${wanted}`, shows)
    } catch (error) {
      throw new Error(`${url} shows ${seen}, and not ${wanted}.`, { cause: error })
    }
  }
}
