/**
 * What the schedule needs from a cluster under test.
 *
 * @module
 */

import type { Loss } from '../model/instance.ts'

/** The members of etcd, which are numbered from 0. */
export const MEMBERS = 3

/** Starts a fault of these members and returns its repair. */
export type Begin = (members: readonly number[]) => Promise<() => Promise<unknown>>

/** A running cluster. Disposing stops all processes and removes their data. */
export interface Site extends AsyncDisposable {
  /** The URLs of the nodes for clients. */
  readonly urls: readonly string[]
  /**
   * Faults by name. A name with `two` needs two members, and one that starts with `stop` suspends
   * their processes.
   */
  readonly faults: Readonly<Record<string, Begin>>
  /** When nodes may have lost changes of instances. Absent if the nodes do not share instances. */
  readonly losses?: readonly Loss[]
  /** The member that leads; undefined if none is known. */
  readonly leader: () => Promise<number | undefined>
}

export async function each(
  members: readonly number[],
  act: (at: number) => unknown,
): Promise<void> {
  for (const at of members) await act(at)
}
