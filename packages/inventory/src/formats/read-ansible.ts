/**
 * Reads the hosts of an Ansible inventory, from the output of `ansible-inventory --list` or from our
 * own export. Other inventories may have ranges, group variables and plugins, which only Ansible
 * can resolve.
 *
 * @module
 */

import { invalidArgument, isObject, type RegistryError } from '@rollcall/protocol'
import { getOrAdd } from '@rollcall/runtime'
import { isIp } from '../is-ip.ts'
import type { Rows } from '../row.ts'
import {
  decryptionNote,
  DEPTH_MAX,
  omissionNote,
  withoutSecrets,
  withoutWrappers,
  type Variables,
} from './ansible-secrets.ts'
import type { ColumnOptions } from './columns.ts'
import { numbered, readObjects } from './read-objects.ts'
import { ORIGINAL_NAMES, variableOf } from './write-ansible.ts'

export const ANSIBLE_ADVICE =
  'For an Ansible inventory, run: ansible-inventory -i FILE --list | rollcall resource import machine --ns LEAF.'

const GROUPS = 'groups'
const BASIC_COLUMNS: ReadonlySet<string> = new Set(['hostname', 'ip', 'ansible_host', GROUPS])
/** What remains of a name such as `机房` in an export that lacks the original names. */
const LOST_NAME = /^_+\d*$/

/** The output of `ansible-inventory --list`. The fields beside `_meta` are groups. */
type Listing = Variables & { readonly _meta: { readonly hostvars: Variables } }

/** Returns undefined if the document is no inventory. Throws for one that Ansible must resolve. */
export function readAnsible(
  document: unknown,
  options: ColumnOptions,
): Omit<Rows, 'format'> | undefined {
  if (isListing(document)) return readListing(document, options)
  if (!isObject(document)) return undefined
  if (!Object.values(document).some(isGroup)) return undefined
  const hosts = new Map<string, Variables>()
  if (Object.keys(document).length > 1 || !addExported(document['all'], hosts))
    throw unresolvedInventory(options.name)
  const omitted = new Set<string>()
  const machines = Array.from(hosts.values(), (host) => safeProperties(host, omitted))
  return readMachines(machines, omitted, options)
}

export function unresolvedInventory(name: string): RegistryError {
  return invalidArgument(
    `${name} looks like an Ansible inventory or another INI file. ${ANSIBLE_ADVICE} If the file is CSV, add --format csv.`,
  )
}

export function isListing(document: unknown): document is Listing {
  return (
    isObject(document) && isObject(document['_meta']) && isObject(document['_meta']['hostvars'])
  )
}

function isGroup(value: unknown): boolean {
  return isObject(value) && (isObject(value['hosts']) || isObject(value['children']))
}

/** Returns false unless the group is as our export writes it. A machine may be in several groups. */
function addExported(group: unknown, found: Map<string, Variables>, depth = 0): boolean {
  if (!isObject(group) || depth > DEPTH_MAX) return false
  const { hosts = {}, children = {}, ...rest } = group
  if (!isObject(hosts) || !isObject(children) || Object.keys(rest).length > 0) return false
  for (const [name, variables] of Object.entries(hosts)) {
    if (!isObject(variables) || !Object.keys(variables).every(isExportedVariable)) return false
    // A nested value may be a cycle of aliases.
    const { [ORIGINAL_NAMES]: originals = {}, ...plain } = variables
    if (!isObject(originals) || !areTexts(originals) || !areTexts(plain)) return false
    if (typeof variables['hostname'] !== 'string' || name.includes('[')) return false
    found.set(name, { ...variables, ...found.get(name) })
  }
  return Object.values(children).every((child) => addExported(child, found, depth + 1))
}

function areTexts(variables: Variables): boolean {
  return Object.values(variables).every((value) => typeof value === 'string')
}

function isExportedVariable(name: string): boolean {
  return name === 'ansible_host' || !name.startsWith('ansible_')
}

function readListing(listing: Listing, options: ColumnOptions): Omit<Rows, 'format'> {
  const omitted = new Set<string>()
  const hosts = Array.from(groupsByHost(listing), ([name, groups]) => ({
    name,
    groups,
    properties: safeProperties(listing._meta.hostvars[name], omitted),
  }))
  // Ansible lists an inventory that it cannot find or parse as empty, and exits with 0.
  if (hosts.length === 0) {
    throw invalidArgument(
      `${options.name} is an Ansible inventory without hosts. Check the path after -i, and the warnings of ansible-inventory.`,
    )
  }
  const uses = new Map<unknown, number>()
  for (const { properties } of hosts)
    uses.set(properties['hostname'], (uses.get(properties['hostname']) ?? 0) + 1)
  const machines = hosts.map(({ name, groups, properties }): Variables => {
    // The variable may be a template, which is not evaluated, or a setting of a whole group.
    const own = properties['hostname']
    const isOwnUsable = typeof own === 'string' && !own.includes('{{') && uses.get(own) === 1
    return {
      [GROUPS]: groups.join() || null,
      ...(isIp(name) && { ip: name }),
      ...properties,
      hostname: isOwnUsable ? own : name,
    }
  })
  const read = readMachines(machines, omitted, options)
  const variables = read.columns.filter((name) => !BASIC_COLUMNS.has(name))
  const kept = [...new Set(variables.map((name) => name.replace(/\..*/, '')))]
  return kept.length > 0 ? { ...read, notes: [...read.notes, decryptionNote(kept)] } : read
}

/** Returns the groups of each host, followed by their ancestors. */
function groupsByHost({ _meta: meta, ...groups }: Listing): Map<string, string[]> {
  const direct = new Map<string, string[]>(Object.keys(meta.hostvars).map((host) => [host, []]))
  const parents = new Map<string, string[]>()
  for (const [name, group] of Object.entries(groups)) {
    const { hosts, children } = isObject(group) ? group : {}
    for (const host of namesIn(hosts)) getOrAdd(direct, host, (): string[] => []).push(name)
    for (const child of namesIn(children)) getOrAdd(parents, child, (): string[] => []).push(name)
  }
  const withAncestors = (names: readonly string[]): string[] => {
    const all = new Set(names)
    for (const name of all) for (const parent of parents.get(name) ?? []) all.add(parent)
    return [...all].filter((name) => name !== 'all' && name !== 'ungrouped')
  }
  return new Map(Array.from(direct, ([host, names]) => [host, withAncestors(names)]))
}

function namesIn(list: unknown): string[] {
  return Array.isArray(list) ? list.map(String) : []
}

function safeProperties(host: unknown, omitted: Set<string>): Variables {
  // The original names are restored first, since a name such as `rollcall___` says nothing.
  const plain = withoutWrappers(host)
  return withoutSecrets(propertiesOf(isObject(plain) ? plain : {}), omitted)
}

function readMachines(
  machines: readonly Variables[],
  omitted: ReadonlySet<string>,
  options: ColumnOptions,
): Omit<Rows, 'format'> {
  // Inside `properties`, names keep their case, and `id` and `ns` do not identify or place a machine.
  const items = machines.map((properties) => ({ properties }))
  const read = readObjects(numbered(items), options)
  // A host that lacks a variable says nothing about that property. Only its groups are complete.
  const rows = read.rows.map((row) => {
    const isSet = (name: string): boolean => name === GROUPS || Object.hasOwn(row.properties, name)
    return { ...row, columns: read.columns.filter(isSet) }
  })
  const notes = [...read.notes, ...(omitted.size > 0 ? [omissionNote(omitted)] : [])]
  if (read.columns.some((name) => LOST_NAME.test(name)))
    notes.push('Some variables have lost their original names; export the machines again.')
  return { ...read, rows, notes }
}

/** Reverses the names that the export gives to properties, and takes `ip` from `ansible_host`. */
function propertiesOf(variables: Variables): Variables {
  const {
    ansible_host: current,
    ansible_ssh_host: legacy,
    [ORIGINAL_NAMES]: originals,
    ...rest
  } = variables
  const renamed = isObject(originals) ? originals : {}
  const bases = new Map(Object.entries(renamed).map(([name, value]) => [variableOf(name), value]))
  const values = new Set(Object.values(renamed))
  const isCopy = (name: string, value: unknown): boolean =>
    bases.get(name) === value || (bases.has(name.replace(/_\d+$/, '')) && values.has(value))
  const plain = Object.entries(rest).flatMap(([name, value]) => {
    const original = name.replace(/^rollcall_/, '')
    return isCopy(name, value) ? [] : [[variableOf(original) === name ? original : name, value]]
  })
  const properties = { ...(Object.fromEntries(plain) as Variables), ...renamed }
  const host = current ?? legacy
  const [firstIp] = String(properties['ip'])
    .trim()
    .split(/[\s,;/]/)
  if (typeof host !== 'string' || host === firstIp) return properties
  const name = isIp(host) && properties['ip'] === undefined ? 'ip' : 'ansible_host'
  return { ...properties, [name]: host }
}
