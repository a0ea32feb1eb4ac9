/**
 * The node that is repeatedly killed, and restarted with the same data and port.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { spawnOurNode, startOurNode, type OurNode } from '../../../../bench/src/tools/our-node.ts'
import {
  temporaryFolder,
  type TemporaryFolder,
} from '../../../../bench/src/tools/temporary-folder.ts'
import type { Restart } from './part.ts'

const CORE = 0
const never = new AbortController().signal

export class Victim implements AsyncDisposable {
  readonly url: string
  readonly #http: string
  readonly #folder: TemporaryFolder
  #node: OurNode | undefined
  #diedAtMs = 0

  private constructor(http: string, folder: TemporaryFolder) {
    this.url = `http://${http}`
    this.#http = http
    this.#folder = folder
  }

  /** Creates the node without starting it. */
  static async create(): Promise<Victim> {
    return new Victim(`127.0.0.1:${await freePort()}`, await temporaryFolder())
  }

  get node(): OurNode {
    if (!this.#node) throw new Error('The node is not running.')
    return this.#node
  }

  /** Kills the node with SIGKILL. */
  async kill(): Promise<void> {
    await this.#node?.[Symbol.asyncDispose]()
    this.#node = undefined
    this.#diedAtMs = systemClock.monotonicMs()
  }

  /** Starts the node, and kills it after this time, even before it is ready. */
  async startInVain(afterMs: number): Promise<void> {
    await using _child = spawnOurNode(this.#options)
    await systemClock.sleep(afterMs, never)
  }

  /** Starts the node and waits until it is ready. */
  async start(): Promise<Restart> {
    const startedAtMs = systemClock.monotonicMs()
    this.#node = await startOurNode(this.#options)
    return { diedAtMs: this.#diedAtMs, startedAtMs, readyAtMs: systemClock.monotonicMs() }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    await this.#folder[Symbol.asyncDispose]()
  }

  get #options() {
    return { core: CORE, http: this.#http, data: this.#folder.path }
  }
}
