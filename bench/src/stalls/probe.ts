/**
 * The delay of heartbeats while a node does something else.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import type { Delays, Probing } from '../drivers/probes/heartbeat-probe.ts'
import { DRIVER_CORE } from '../suite/scenario.ts'
import { Driver } from '../tools/driver.ts'

const ANSWERED_WITHIN_MS = 120_000
/** Work that follows an answer counts too, and the next request finds changes. */
const AFTERWARDS_MS = 150

export class Probe implements AsyncDisposable {
  readonly #driver: Driver

  constructor(probing: Probing) {
    this.#driver = new Driver('probes/heartbeat-probe', DRIVER_CORE, probing)
  }

  async during<T>(act: () => Promise<T>): Promise<Delays & { readonly result: T }> {
    await this.#take()
    const result = await act()
    await sleep(AFTERWARDS_MS)
    return { ...(await this.#take()), result }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#driver[Symbol.asyncDispose]()
  }

  #take(): Promise<Delays> {
    this.#driver.send('take')
    return this.#driver.report('delays', ANSWERED_WITHIN_MS)
  }
}
