/**
 * Decides whether a drained instance is on another machine now. If in doubt, the answer is no,
 * since a machine may return from a reboot with a new address before its agent reports that.
 *
 * @module
 */

import { isIP } from 'node:net'
import type { StoredDrain } from '../../../catalog/index.ts'
import { hostKey, reportedAddresses, withoutBridges } from '../../../instances/index.ts'
import type { Machine, MachineDirectory } from '../identity/machine-directory.ts'
import { hasNameOf, identifies, machineOf, runsOn, type Clues } from '../identity/runs-on.ts'
import { hashesOf, machineHash } from './machine-hash.ts'

export interface Move {
  /** The hash of the name under which the machine was drained. */
  readonly drained: string
  /** Undefined if the node has forgotten the previous registration. */
  readonly before: Clues | undefined
  readonly now: Clues
}

export interface AddressMove {
  /** The drain that the instance has. */
  readonly origin: Pick<StoredDrain, 'machine' | 'addresses'>
  /**
   * Whether the instance has registered after the drain began, or was drained by a hold. Its
   * machine was then only assumed.
   */
  readonly isNewcomer: boolean
  readonly now: Clues
}

export function hasLeft({ drained, before, now }: Move, directory: MachineDirectory): boolean {
  const present = machineOf(now, directory)
  if (present?.isListed === true) {
    if (hashesOf(present).has(drained)) return false
    // The machine may have been drained by an address that it no longer has.
    return !(before && hasNameOf(before, present))
  }
  const former = before && drainedMachineOf(before, drained, directory)
  if (!former || now.hosts.length === 0 || runsOn(now, former, directory) !== false) return false
  const hasName = now.name !== '' && isIP(now.name) === 0
  if (hasName && hostKey(now.name) === hostKey(before.name)) return false
  if (hasName && hasNameOf(before, former)) return true
  // Only a running agent can confirm that the new address is not one of its machine.
  return former.agent !== undefined || !former.isListed
}

/**
 * Whether an instance has moved to another machine together with its address, such as a floating
 * IP. The running agent of that machine must report the address. An instance from before the drain
 * at that machine's primary address has not moved: its own machine is down, and the address was
 * reassigned.
 */
export function hasFollowedAddress(
  { origin, isNewcomer, now }: AddressMove,
  directory: MachineDirectory,
): boolean {
  if (hostKey(now.name) === origin.machine) return false
  const present = machineOf(now, directory)
  if (!present?.agent || identifies(origin.machine, present)) return false
  const report = reportedAddresses(present.agent.record.content.metadata)
  const { all } = report
  const ipv6 = withoutBridges(report).filter((ip) => isIP(ip) === 6)
  // Linux lists the newest IPv6 address first, so their order does not show which one is fixed.
  const isSecondary = (ip: string): boolean =>
    isIP(ip) === 6 ? ipv6.length > 1 : all.find((one) => isIP(one) === 4) !== ip
  const wasMistaken = (ip: string): boolean =>
    isNewcomer && !now.isPersistent && (origin.addresses.includes(ip) || !hasNameOf(now, present))
  return now.hosts
    .map(hostKey)
    .some((ip) => all.includes(ip) && (isSecondary(ip) || wasMistaken(ip)))
}

/** Returns the machine with this hash among those that an instance names. */
export function drainedMachineOf(
  clues: Clues,
  drained: string,
  directory: MachineDirectory,
): Machine | undefined {
  const own = machineOf(clues, directory)
  if (own && hashesOf(own).has(drained)) return own
  const host = clues.hosts.find((one) => machineHash(one) === drained)
  return host === undefined ? undefined : directory.find(host)
}
