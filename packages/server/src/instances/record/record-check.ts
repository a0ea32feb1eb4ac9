/**
 * Validates records from files and from other nodes.
 *
 * Writers of files use it too, since one invalid record would make the whole file unreadable.
 *
 * @module
 */

import { INSTANCE_STATUSES, isName } from '@rollcall/protocol'
import { areFacts } from './facts.ts'
import type { InstanceKey } from './instance-key.ts'
import {
  isLive,
  POLICY_ID,
  type Content,
  type Life,
  type Override,
  type StoredInstance,
} from './record.ts'
import type { Origin, Stamp } from './stamp.ts'

const STATUSES: readonly unknown[] = [...INSTANCE_STATUSES, null]
const POLICIES: readonly unknown[] = ['protection_ended', 'protection_forbidden', null]

/** The greatest value of a `Date`. */
export const LAST_WALL_MS = 8_640_000_000_000_000

/**
 * Checks the records of one file or channel. Consecutive records mostly have the same service, and
 * all records have a few origins. Checking each of them once saves a quarter of the time of a write.
 */
export class RecordCheck {
  readonly #origins = new WeakSet<Origin>()
  #place: InstanceKey | undefined

  /** Checks every part that is present. The fields may have values of any type. */
  isValid({ key, record }: StoredInstance): boolean {
    const { life, content, override } = record
    if (!this.#isPlace(key)) return false
    if (key.id === POLICY_ID) {
      return life === null && content === null && this.#isOverride(override, POLICIES)
    }
    return (
      isNamed(key.id) &&
      (life === null || this.#isLife(life)) &&
      (content === null || this.#isContent(content)) &&
      this.#isOverride(override, STATUSES)
    )
  }

  /** True for a record that a file may contain: a valid live instance, or a valid policy. */
  isStorable(stored: StoredInstance): boolean {
    const { key, record } = stored
    const isWhole = key.id === POLICY_ID ? record.override !== null : isLive(record)
    return isWhole && this.isValid(stored)
  }

  #isPlace(key: InstanceKey): boolean {
    const last = this.#place
    if (last && key.env === last.env && key.service === last.service && key.zone === last.zone) {
      return true
    }
    if (!isNamed(key.env) || !isNamed(key.service) || !isNamed(key.zone)) return false
    this.#place = key
    return true
  }

  #isLife({ lifetime, lifeVersion, home }: Life): boolean {
    return this.#isStamp(lifetime) && this.#isStamp(lifeVersion) && this.#isOrigin(home)
  }

  #isContent(content: Content): boolean {
    return (
      this.#isStamp(content.lifetime) &&
      this.#isStamp(content.contentVersion) &&
      this.#isStamp(content.clientVersion) &&
      isWallTime(content.registeredAtMs) &&
      isWallTime(content.upSinceMs) &&
      areFacts(content)
    )
  }

  #isOverride(override: Override | null, values: readonly unknown[]): boolean {
    return override === null || (this.#isStamp(override.over) && values.includes(override.value))
  }

  #isStamp({ at, by }: Stamp): boolean {
    return Number.isSafeInteger(at) && at >= 0 && this.#isOrigin(by)
  }

  /** Accepts a node, or the origin without a name, which stands for clients. */
  #isOrigin(origin: Origin): boolean {
    if (this.#origins.has(origin)) return true
    const { node, inc } = origin
    if ((node !== '' && !isNamed(node)) || !Number.isSafeInteger(inc) || inc < 0) return false
    this.#origins.add(origin)
    return true
  }
}

function isWallTime(ms: number): boolean {
  return Number.isSafeInteger(ms) && ms >= 0 && ms <= LAST_WALL_MS
}

function isNamed(text: unknown): boolean {
  return typeof text === 'string' && isName(text)
}
