/**
 * Decides whether an instance runs on a machine. `docs/reference/services.md` has the rule.
 *
 * @module
 */

import { isIP } from 'node:net'
import { statedMachine, type MachineDoubt } from '@rollcall/protocol'
import { hostKey, type Facts } from '../../instances/index.ts'
import { foreignIpOf } from './foreign-ip.ts'
import { placesOf } from './host-and-port.ts'
import { isOnEveryMachine, type Machine, type MachineDirectory } from './machine-directory.ts'

/** What a registration says about the machine of its instance. */
export interface Clues {
  /** The name that the instance gives for its machine. May be empty. */
  readonly name: string
  /** That name, followed by all other host names and IP addresses of the instance. */
  readonly hosts: readonly string[]
}

/** `secondIp` is the address of the instance in the other IP family. */
export function cluesOf(facts: Facts, secondIp = ''): Clues {
  const name = statedMachine(facts) ?? facts.hostname
  const hosts = [
    name,
    facts.hostname,
    ...placesOf(facts).map(({ host }) => host),
    secondIp,
    foreignIpOf(facts.foreign) ?? '',
  ]
  return { name, hosts: hosts.filter((host, at) => host !== '' && hosts.indexOf(host) === at) }
}

/** Returns whether an instance of this site runs on a machine, or why that is uncertain. */
export function runsOn(
  clues: Clues,
  machine: Machine,
  directory: MachineDirectory,
): boolean | MachineDoubt {
  if (hasNameOf(clues, machine)) return true
  const keys = clues.hosts.map(hostKey)
  const hasOtherMachine = (): boolean =>
    clues.hosts.some((host) => {
      const other = directory.find(host)
      return other.isListed && other.key !== machine.key
    })
  if (keys.some((key) => identifies(key, machine)))
    return hasOtherMachine() ? 'other_machine' : true
  const isOnlyLocal = keys.length > 0 && keys.every(isOnEveryMachine)
  if (isOnlyLocal || keys.some((key) => machine.shared.includes(key) && !isOnEveryMachine(key)))
    return !hasOtherMachine() && 'shared_address'
  const isSimilar = clues.hosts.some(
    (host) => isShortFor(host, machine.name) || isShortFor(machine.name, host),
  )
  return isSimilar && !hasOtherMachine() && 'similar_name'
}

/**
 * Whether an instance gives the hostname of a machine. Nothing else counts for an instance of
 * another site, because sites may use the same private addresses.
 */
export function hasNameOf({ name }: Clues, machine: Machine): boolean {
  return hostKey(name) === machine.key && isIP(name) === 0 && identifies(machine.key, machine)
}

/** Whether a `hostKey` belongs to this machine and to no other. */
export function identifies(key: string, machine: Machine): boolean {
  if (machine.addresses.includes(key)) return true
  return key === machine.key && !isOnEveryMachine(key) && !machine.shared.includes(key)
}

/** Whether `full` is the host name `short` with a domain. */
function isShortFor(short: string, full: string): boolean {
  return (
    full[short.length] === '.' &&
    isIP(full) === 0 &&
    hostKey(full.slice(0, short.length)) === hostKey(short)
  )
}
