/**
 * Decides whether an instance runs on a machine. `docs/reference/services.md` has the rule.
 *
 * @module
 */

import { isIP } from 'node:net'
import { splitAddress, statedMachine, type MachineDoubt } from '@rollcall/protocol'
import { normalIp } from '@rollcall/runtime/normal-ip'
import {
  hostKey,
  isDefaultContainerIp,
  isOnBridge,
  isUsualContainerIp,
  registrantOf,
  sourceOf,
  type InstanceRecord,
} from '../../../instances/index.ts'
import type { SecondFamilyOf } from '../../locations/address-index.ts'
import { foreignIpOf } from '../../locations/foreign-ip.ts'
import { isOnEveryMachine, type Machine, type MachineDirectory } from './machine-directory.ts'

/** What a registration says about the machine of its instance. */
export interface Clues {
  /** The name that the instance gives for its machine. May be empty. */
  readonly name: string
  /** That name, followed by all other host names and IP addresses of the instance. */
  readonly hosts: readonly string[]
  /** The IP address from which it was registered. Empty if that says nothing about its machine. */
  readonly source: string
  /** The node that received the registration. */
  readonly node: string
  /** A persistent instance is often registered from elsewhere, for example by a deployment tool. */
  readonly isPersistent: boolean
}

/** A mirror registers its copies from its own machine. */
const COPY_ID = /-mirror-[0-9a-f]{12}(?::|$)/
const NO_CLUES: Clues = { name: '', hosts: [], source: '', node: '', isPersistent: false }

export function cluesOf(
  { id, record: { content } }: { readonly id: string; readonly record: InstanceRecord },
  secondFamilyOf?: SecondFamilyOf,
): Clues {
  if (!content) return NO_CLUES
  const source = normalIp(registrantOf(content).address ?? '') ?? ''
  return {
    name: statedMachine(content) ?? content.hostname,
    hosts: namedHosts(content, secondFamilyOf),
    source: isOnEveryMachine(source) || COPY_ID.test(id) ? '' : source,
    node: content.clientVersion.by.node,
    isPersistent: content.persistence !== null,
  }
}

/** Returns the hostnames and addresses that an instance names, each once. */
export function namedHosts(
  content: NonNullable<InstanceRecord['content']>,
  secondFamilyOf?: SecondFamilyOf,
): string[] {
  const hosts: string[] = []
  addHost(hosts, statedMachine(content))
  addHost(hosts, content.hostname)
  for (const address of content.addresses) addHost(hosts, splitAddress(address)?.host)
  addHost(hosts, secondFamilyOf?.(content))
  addHost(hosts, foreignIpOf(content.foreign))
  return hosts
}

function addHost(hosts: string[], host: string | undefined): void {
  if (host && !hosts.includes(host)) hosts.push(host)
}

/** Returns the machine on which an instance of this site runs. Prefers a listed machine. */
export function machineOf(clues: Clues, directory: MachineDirectory): Machine | undefined {
  let unlisted: Machine | undefined
  for (const host of clues.hosts) {
    const machine = directory.find(host)
    if ((unlisted && !machine.isListed) || runsOn(clues, machine, directory) !== true) continue
    if (machine.isListed) return machine
    unlisted = machine
  }
  return unlisted
}

/** Returns whether an instance of this site runs on a machine, or why that is uncertain. */
export function runsOn(
  clues: Clues,
  machine: Machine,
  directory: MachineDirectory,
): boolean | MachineDoubt {
  if (hasNameOf(clues, machine)) return true
  const keys = clues.hosts.map(hostKey)
  const isOther = (host: string): boolean => {
    const other = directory.find(host)
    return other.isListed && other.key !== machine.key
  }
  const hasOtherMachine = (): boolean => clues.hosts.some(isOther)
  const matches = keys.filter((key) => identifies(key, machine))
  if (matches.length > 0) {
    if (hasOtherMachine()) return 'other_machine'
    const sender = otherSenderOf(clues, machine, directory)
    // Other bridges, such as that of libvirt, may have the only address of a virtual machine.
    const isOnEveryHost = (key: string, host: Machine): boolean =>
      isBehindBridge(key, machine) || (isUsualContainerIp(key) && isBehindBridge(key, host))
    if (sender && matches.every((key) => isOnEveryHost(key, sender))) return 'shared_address'
    // Whoever sends from an address that the agent lacks has probably taken that address over.
    const isTakenOver = [...matches, clues.source].every((key) => machine.unconfirmed.includes(key))
    return isTakenOver ? 'unconfirmed_address' : true
  }
  const isSent = isSentFrom(clues, machine, directory)
  // The sender proves nothing: a relay on this machine may forward for the containers of another.
  if (isSent && keys.some((key) => isBehindBridge(key, machine))) {
    const namesOther = isOther(clues.name) && !isBehindBridge(hostKey(clues.name), machine)
    return !namesOther && 'sent_from_machine'
  }
  const mayBeForOthers = (): boolean =>
    clues.isPersistent || directory.isRelay(clues.source, machine)
  const mayBeContainer = keys.some((key) => isBehindUnknownBridge(key, machine))
  const isFromMachine = isSent && (mayBeContainer || !mayBeForOthers())
  const doubt = doubtOf(clues, machine) ?? (isFromMachine && 'sent_from_machine')
  return doubt !== false && !hasOtherMachine() && doubt
}

function doubtOf({ hosts }: Clues, machine: Machine): MachineDoubt | undefined {
  const keys = hosts.map(hostKey)
  const isOnlyLocal = keys.length > 0 && keys.every(isOnEveryMachine)
  if (isOnlyLocal || keys.some((key) => machine.shared.includes(key) && !isOnEveryMachine(key)))
    return 'shared_address'
  const isSimilar = hosts.some(
    (host) => isShortFor(host, machine.name) || isShortFor(machine.name, host),
  )
  return isSimilar ? 'similar_name' : undefined
}

/** A container reaches a node on its own host with its own address, and other nodes with the host's. */
function isSentFrom(
  { source, node }: Clues,
  machine: Machine,
  directory: MachineDirectory,
): boolean {
  if (source === '') return false
  if (machine.addresses.includes(source)) return !machine.unconfirmed.includes(source)
  if (hostKey(directory.machineOfNode(node)) !== machine.key) return false
  return isBehindBridge(source, machine) || isBehindUnknownBridge(source, machine)
}

/** Returns the other machine that has sent a registration, unless it also relays this machine's agent. */
function otherSenderOf(
  { source }: Clues,
  { key, agent }: Machine,
  directory: MachineDirectory,
): Machine | undefined {
  const owner = directory.ownerOf(source)
  if (owner === undefined || owner === key) return undefined
  return agent && sourceOf(agent.record.content) === source ? undefined : directory.find(source)
}

function isBehindBridge(key: string, { bridges }: Machine): boolean {
  return isIP(key) !== 0 && bridges.some((bridge) => isOnBridge(key, bridge))
}

/** Without an agent, the usual bridges are assumed, unless the machine itself is in that network. */
function isBehindUnknownBridge(key: string, { agent, addresses }: Machine): boolean {
  const network = key.slice(0, key.lastIndexOf('.') + 1)
  const isOfHost = (ip: string): boolean => ip.startsWith(network) && !ip.endsWith('.1')
  return !agent && isDefaultContainerIp(key) && !addresses.some(isOfHost)
}

/**
 * Whether an instance gives the hostname of a machine. Nothing else counts for an instance of
 * another site, because sites may use the same private addresses.
 */
export function hasNameOf({ name }: Clues, machine: Machine): boolean {
  const key = hostKey(name)
  if (machine.formerKeys.includes(key)) return true
  return key === machine.key && isIP(name) === 0 && identifies(key, machine)
}

/** Whether a `hostKey` belongs to this machine and to no other. */
export function identifies(key: string, machine: Machine): boolean {
  if (machine.addresses.includes(key) || machine.formerKeys.includes(key)) return true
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
