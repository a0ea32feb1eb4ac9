/**
 * Computes `latest_timestamp`: the time of an app's last change in nanoseconds, which increases
 * with every change.
 *
 * The instance plane knows when the instances last changed. But a change of the traffic plan is
 * also a change of the app. So after an app's first plan change, this class keeps a time that
 * covers both kinds of change.
 *
 * @module
 */

import { serviceKeyText, type ServiceKey, type ServiceSnapshot } from '../../operations/index.ts'
import { lastChangeOf, nanosecondsOf } from '../shared/discovery-instances.ts'

type Changes = Pick<ServiceSnapshot, 'revision' | 'changedAtMs' | 'changedSeq'>

interface Raised {
  readonly revision: number
  readonly latest: bigint
}

export class LatestTimes {
  /** The apps whose plan has changed since the start. */
  readonly #raised = new Map<string, Raised>()
  /** The times of the changes of plans that no reader has seen yet. */
  readonly #unseenMs = new Map<string, number>()
  #version = 0

  /** Increases with every change of a plan. */
  get version(): number {
    return this.#version
  }

  /** Returns the `latest_timestamp` of an app for a snapshot. */
  of(key: ServiceKey, changes: Changes): bigint {
    const text = serviceKeyText(key)
    const raised = this.#raised.get(text)
    const unseenMs = this.#unseenMs.get(text)
    const { revision } = changes
    let latest = lastChangeOf(changes)
    if (raised) {
      latest = raised.revision === revision ? raised.latest : greater(latest, raised.latest + 1n)
    }
    if (unseenMs !== undefined) latest = greater(nanosecondsOf(unseenMs), latest + 1n)
    if (this.#unseenMs.delete(text) || raised) this.#raised.set(text, { revision, latest })
    return latest
  }

  /** Records a change of the app that did not concern its instances. */
  raise(key: ServiceKey, wallMs: number): void {
    this.#unseenMs.set(serviceKeyText(key), wallMs)
    this.#version += 1
  }
}

function greater(left: bigint, right: bigint): bigint {
  return left > right ? left : right
}
