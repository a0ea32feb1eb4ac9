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
  DEPTH_MAX,
  omissionNote,
  withoutSecrets,
  withoutWrappers,
  type Variables,
} from './ansible-secrets.ts'
import { headerOf, type ColumnOptions } from './columns.ts'
import { numbered, readObjects } from './read-objects.ts'
import { ORIGINAL_NAMES, variableOf } from './write-ansible.ts'

/** Returns undefined if the document is no inventory. Throws for one that Ansible must resolve. */
export function readAnsible(
  document: unknown,
  options: ColumnOptions,
): Omit<Rows, 'format'> | undefined {
  if (!isObject(document)) return undefined
  const { _meta: meta, ...groups } = document
  if (isObject(meta) && isObject(meta['hostvars']))
    return readListing(groups, meta['hostvars'], options)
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
    `${name} looks like an Ansible inventory or another INI file. Let Ansible resolve an inventory: ansible-inventory -i FILE --list | rollcall resource import machine --ns LEAF. If the file is CSV, add --format csv.`,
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

function readListing(
  groups: Variables,
  hostvars: Variables,
  options: ColumnOptions,
): Omit<Rows, 'format'> {
  const groupsOf = new Map<string, string[]>(Object.keys(hostvars).map((host) => [host, []]))
  for (const [name, group] of Object.entries(groups)) {
    const hosts: unknown[] = isObject(group) && Array.isArray(group['hosts']) ? group['hosts'] : []
    for (const host of hosts) {
      const names = getOrAdd(groupsOf, String(host), (): string[] => [])
      if (name !== 'ungrouped' && name !== 'all') names.push(name)
    }
  }
  const omitted = new Set<string>()
  const machines = Array.from(groupsOf, ([hostname, names]) => {
    const properties = safeProperties(hostvars[hostname], omitted)
    // A variable may be a template such as `{{ inventory_hostname }}`, which is not evaluated.
    const own = properties['hostname']
    const isOwnUsable = typeof own === 'string' && !own.includes('{{')
    return { groups: names.join() || null, ...properties, hostname: isOwnUsable ? own : hostname }
  })
  return readMachines(machines, omitted, options)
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
  // A variable `id` or `ns` belongs to a playbook, and does not identify or place the machine.
  const items = machines.map((machine) =>
    Object.fromEntries(Object.entries(machine).map(([name, value]) => [headerOf(name), value])),
  )
  const read = readObjects(numbered(items), options)
  if (omitted.size === 0) return read
  return { ...read, notes: [...read.notes, omissionNote(omitted)] }
}

/** Reverses the names that the export gives to properties, and takes `ip` from `ansible_host`. */
function propertiesOf(variables: Variables): Variables {
  const { ansible_host: host, [ORIGINAL_NAMES]: originals, ...rest } = variables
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
  if (
    typeof host !== 'string' ||
    String(properties['ip'])
      .trim()
      .split(/[\s,;/]/)[0] === host
  )
    return properties
  const name = isIp(host) && properties['ip'] === undefined ? 'ip' : 'ansible_host'
  return { ...properties, [name]: host }
}
