/**
 * `latest_timestamp`: the time of the last change of an app in nanoseconds, which increases with every
 * change.
 *
 * The instance plane has the time of the last change of the instances. A change of the traffic plan
 * is also a change of the app. After the first one, this class keeps a time that is ahead of both.
 *
 * @module
 */

import { serviceKeyText, type ServiceKey, type ServiceSnapshot } from '../../operations/index.ts'
import { lastChangeOf, nanosecondsOf } from '../shared/nanoseconds.ts'

type Changes = Pick<ServiceSnapshot, 'revision' | 'changedAtMs' | 'changedSeq'>

interface Raised {
  readonly revision: number
  readonly latest: bigint
}

export class LatestTimes {
  /** The apps whose plan has changed since the start. */
  readonly #raised = new Map<string, Raised>()

  /** Returns the time of an app for a snapshot. */
  of(key: ServiceKey, changes: Changes): bigint {
    const text = serviceKeyText(key)
    const raised = this.#raised.get(text)
    if (!raised) return lastChangeOf(changes)
    if (raised.revision === changes.revision) return raised.latest
    return this.#keep(text, changes, greater(lastChangeOf(changes), raised.latest + 1n))
  }

  /** Records a change of the app that did not concern its instances. */
  raise(key: ServiceKey, changes: Changes, wallMs: number): void {
    const next = this.of(key, changes) + 1n
    this.#keep(serviceKeyText(key), changes, greater(nanosecondsOf(wallMs), next))
  }

  #keep(text: string, { revision }: Changes, latest: bigint): bigint {
    this.#raised.set(text, { revision, latest })
    return latest
  }
}

function greater(left: bigint, right: bigint): bigint {
  return left > right ? left : right
}
