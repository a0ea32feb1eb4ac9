/**
 * A registry as the mirror sees it. Rollcall speaks the protocols of Eureka, Consul and Nacos, so one
 * implementation serves both sides of their mirrors.
 *
 * @module
 */

import { isObject } from '@rollcall/protocol'
import type { KeyRule } from './metadata-keys.ts'

/** The key in the metadata of a copy. Consul accepts no dot in it. */
export const FINGERPRINT_KEY = 'rollcall-mirror'

export interface EntryId {
  readonly service: string
  readonly id: string
  /** Distinguishes instances with the same id; empty for Eureka. */
  readonly place: string
}

export interface SideEntry extends EntryId {
  /** In the words of the protocol. */
  readonly status: string
  readonly metadata: Readonly<Record<string, string>>
  /** The other fields of a registration, without those that change by themselves. */
  readonly fields: Readonly<Record<string, unknown>>
}

export interface SideReading {
  readonly entries: readonly SideEntry[]
  /** Includes all entries that this mirror can have written. */
  readonly writable: readonly SideEntry[]
  /** Objects that hold copies, and stay without them. Only `--remove` removes them. */
  readonly containers?: readonly SideEntry[]
  /** Instances whose end the side has recorded. */
  readonly ended: readonly EntryId[]
  /** An instance has ended if a reading lacks it, and an earlier one of the same epoch had it. */
  readonly epoch?: number
  /** True if the absence of instances of this service means nothing. */
  readonly hides: (service: string) => boolean
  /** True if the reading would list the original of this copy, unless it has ended. */
  readonly isCertain?: (copy: SideEntry) => boolean
  /** Why the reading hides services, as a sentence. */
  readonly doubt?: string | undefined
  /** Why single services cannot be read, by their names. The reading hides them. */
  readonly unreadable?: ReadonlyMap<string, string>
  /** The services that wait for a later reading, in lower case. This one hides them. */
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

/** Calls throw `unavailable` if the side cannot work now, and `invalid_argument` if it refuses. */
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
