/**
 * A list of Kubernetes objects that a watch keeps up to date. It is replaced only by a complete new
 * list.
 *
 * @module
 */

import { isRegistryError } from '@rollcall/protocol'
import {
  Backoff,
  deferred,
  fieldOf,
  LinkedSignal,
  systemRandom,
  tryJson,
  type Bell,
  type Clock,
} from '@rollcall/runtime'
import { notUnderstood, type Endpoint } from '../endpoint.ts'
import type { MirrorLog } from '../mirror-log.ts'
import { stringIn } from '../side.ts'
import { fullNameOf, type KubeObject } from './objects.ts'

const PAGE_SIZE = 500
/**
 * The server ends each watch after this time, so a watch that lasts longer has a dead connection.
 */
const WATCH_SECONDS = 50
/**
 * How often to list again. After the cluster is restored from a backup, a watch from a later
 * version gets no events until then.
 */
const LIST_EVERY_MS = 600_000
/**
 * How often to poll a single Namespace object. A Role can allow `get` for its own namespace, but
 * not a watch.
 */
const GET_EVERY_MS = 10_000
const RETRY_FIRST_MS = 500
const RETRY_MAX_MS = 4_000

export interface ListOptions {
  readonly endpoint: Endpoint
  readonly clock: Clock
  /** Rings at each change. */
  readonly bell?: Bell
  readonly report: MirrorLog
  readonly signal: AbortSignal
}

export class FollowedList<Item extends KubeObject> {
  /** By `fullNameOf`; undefined until the first list. */
  items: Map<string, Item> | undefined
  /** Why the last list has failed. */
  failure: { readonly reason: string; readonly isRefusal: boolean } | undefined
  /**
   * Counts the full listings. An object that disappears is certainly deleted only if this count has
   * not changed.
   */
  lists = 0
  readonly #tried = deferred()
  /** Resolves when the first list has arrived or failed. */
  readonly tried: Promise<void> = this.#tried.promise
  readonly #path: string
  readonly #options: ListOptions

  private constructor(path: string, options: ListOptions) {
    this.#path = path
    this.#options = options
  }

  /** Follows the list until the signal aborts. `path` may also be that of one namespace. */
  static start<Item extends KubeObject>(path: string, options: ListOptions): FollowedList<Item> {
    const list = new FollowedList<Item>(path, options)
    list.#run().catch((error: unknown) => {
      // Anything else is a bug, and ends the process.
      if (!options.signal.aborted) throw error
      list.#tried.resolve()
    })
    return list
  }

  async #run(): Promise<void> {
    const { clock, bell, signal } = this.#options
    const backoff = new Backoff({
      firstMs: RETRY_FIRST_MS,
      maxMs: RETRY_MAX_MS,
      random: systemRandom,
    })
    for (;;) {
      const version = await this.#list()
      const listedAtMs = clock.monotonicMs()
      this.#tried.resolve()
      bell?.ring()
      if (version) await this.#watch(version, listedAtMs + LIST_EVERY_MS)
      if (clock.monotonicMs() - listedAtMs > RETRY_MAX_MS) backoff.reset()
      // Many lists pause at once, and Node.js warns of more than ten listeners on one signal.
      using linked = new LinkedSignal(signal)
      if (!(await clock.sleep(version === '' ? GET_EVERY_MS : backoff.nextMs(), linked.signal)))
        return
    }
  }

  /** Returns the version of the list, an empty one for a single object, or undefined after a failure. */
  async #list(): Promise<string | undefined> {
    const items = new Map<string, Item>()
    let next = ''
    try {
      for (;;) {
        const query = `?limit=${PAGE_SIZE}&continue=${encodeURIComponent(next)}`
        const answer = await this.#options.endpoint.get(this.#path + query)
        const { json } = answer
        const isSingle = fieldOf(json, 'kind') === 'Namespace'
        const page = isSingle ? [json] : fieldOf(json, 'items')
        if (!Array.isArray(page)) throw notUnderstood(answer)
        for (const item of page as Item[]) keep(items, item)
        next = stringIn(fieldOf(json, 'metadata', 'continue'))
        if (next !== '') continue
        this.items = items
        this.failure = undefined
        this.lists += 1
        return isSingle ? '' : versionOf(json)
      }
    } catch (error) {
      if (!isRegistryError(error)) throw error
      this.failure = {
        reason: error.message,
        isRefusal: [403, 404].includes(Number(error.details['status'])),
      }
      return undefined
    }
  }

  /** Follows the changes until a new list is needed. */
  async #watch(listed: string, untilMs: number): Promise<void> {
    const { endpoint, clock, bell, report } = this.#options
    let version = listed
    try {
      for (;;) {
        const startMs = clock.monotonicMs()
        const query = `?watch=1&allowWatchBookmarks=1&timeoutSeconds=${WATCH_SECONDS}&resourceVersion=${version}`
        for await (const line of endpoint.lines(this.#path + query, WATCH_SECONDS * 1_000)) {
          const event = tryJson(line)
          const type = fieldOf(event, 'type')
          const item = fieldOf(event, 'object') as Item
          version = versionOf(item)
          // An error, such as 410 for a version that is too old, has no version.
          if (version === '') return
          if (type === 'BOOKMARK') continue
          if (type === 'DELETED') this.items?.delete(fullNameOf(item))
          else if (this.items) keep(this.items, item)
          bell?.ring()
        }
        const endMs = clock.monotonicMs()
        if (endMs >= untilMs || endMs - startMs < RETRY_FIRST_MS) return
      }
    } catch (error) {
      if (!isRegistryError(error)) throw error
      // For any other failure, the next list has the reason.
      if (error.details['status'] === 403) report.once(`Changes arrive late. ${error.message}`)
    }
  }
}

function keep<Item extends KubeObject>(items: Map<string, Item>, item: Item): void {
  // The mirror never reads `managedFields`, and they would take much of its memory.
  const metadata = { ...item.metadata, managedFields: undefined }
  items.set(fullNameOf(item), { ...item, metadata })
}

function versionOf(object: unknown): string {
  return encodeURIComponent(stringIn(fieldOf(object, 'metadata', 'resourceVersion')))
}
