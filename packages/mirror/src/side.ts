/**
 * A registry as the mirror sees it. Rollcall speaks the protocols of Eureka, Consul and Nacos, so one
 * implementation serves both sides of their mirrors.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'
import type { KeyRule } from './metadata-keys.ts'

/**
 * The metadata key that holds a copy's fingerprint. It has no dot, since Consul would reject that.
 */
export const FINGERPRINT_KEY = 'rollcall-mirror'

export interface EntryId {
  readonly service: string
  readonly id: string
  /** Distinguishes instances with the same id; empty for Eureka. */
  readonly place: string
}

export interface SideEntry extends EntryId {
  /** The status, as the side's protocol names it. */
  readonly status: string
  readonly metadata: Readonly<Record<string, string>>
  /** The other fields of a registration, without those that change by themselves. */
  readonly fields: Readonly<Record<string, unknown>>
  /** A warning about the copy of this entry. It is printed once, when the copy is written. */
  readonly notice?: string | undefined
}

export interface SideReading {
  readonly entries: readonly SideEntry[]
  /** Includes all entries that this mirror can have written. */
  readonly writable: readonly SideEntry[]
  /**
   * Objects that contain copies, such as Kubernetes Services. They stay when they are empty, and
   * only `--remove` deletes them.
   */
  readonly containers?: readonly SideEntry[]
  /** Instances that the side has recorded as removed. */
  readonly ended: readonly EntryId[]
  /**
   * Changes when the side may have lost data. An instance is certainly gone if a reading lacks it
   * and an earlier reading of the same epoch had it.
   */
  readonly epoch?: number
  /**
   * Whether the reading may be incomplete for this service, so that a missing instance must not be
   * treated as removed.
   */
  readonly hides: (service: string) => boolean
  /**
   * Whether the reading is certain to list the original of this copy if the original still exists.
   */
  readonly isCertain?: (copy: SideEntry) => boolean
  /** Why the reading hides services, as a sentence. */
  readonly doubt?: string | undefined
  /** Which servers of the side lack copies that its other servers list, as sentences. */
  readonly disagreement?: string | undefined
  /** Why single services cannot be read, by their names. The reading hides them. */
  readonly unreadable?: ReadonlyMap<string, string>
  /**
   * The lowercase names of the services that are postponed to a later reading. `hides` is true for
   * them.
   */
  readonly postponed?: ReadonlySet<string>
}

export interface Question {
  /** The services whose entries are needed. */
  readonly wants: (service: string) => boolean
  /** The services that have copies on the opposite side. */
  readonly expected: ReadonlySet<string>
  /** True when the side should postpone the services that it has not read yet. */
  readonly isLate: () => boolean
}

/** What the mirror knows of a copy before a write. */
export interface KnownCopy {
  readonly isNew: boolean
  /** The copy in the last reading of the side. */
  readonly listed?: SideEntry | undefined
  /** All steps of its service in this round, for a side that carries them out together. */
  readonly ofService: readonly SideStep[]
}

export interface SideStep {
  readonly action: 'remove' | 'update' | 'renew' | 'add'
  readonly copy: SideEntry
}

/**
 * A registry that the mirror reads. Its methods throw `unavailable` if the side cannot work at the
 * moment, and `invalid_argument` if it rejects the request.
 */
export interface Source {
  read(question: Question): Promise<SideReading>
}

export interface Side extends Source {
  /** The keys of metadata that a copy may have here. */
  readonly keyRule: KeyRule
  /** The side knows an instance only by its address, so it cannot store the id of a copy. */
  readonly hasOnlyAddresses?: boolean
  /** Creates or replaces a copy. */
  put(copy: SideEntry, known: KnownCopy): Promise<void>
  /** Returns false if the side does not know the copy. */
  renew(copy: SideEntry, known: KnownCopy): Promise<boolean>
  /** Returns false if the side says that it does not know the copy. */
  remove(copy: SideEntry, known: KnownCopy): Promise<boolean>
}

/** Returns the fields of a JSON object, and none for any other value. */
export function objectOf(value: unknown): Readonly<Record<string, unknown>> {
  return isObject(value) ? value : {}
}

export function stringIn(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : ''
}

/** Returns the pairs of a JSON object as texts. */
export function metadataOf(value: unknown): Record<string, string> {
  const pairs = Object.entries(objectOf(value)).filter(([key]) => key !== '@class')
  return Object.fromEntries(pairs.map(([key, text]) => [key, stringIn(text)]))
}
