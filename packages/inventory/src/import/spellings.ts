/**
 * Warns of machines that have `ip` or `status` in another letter case. Only the exact names take
 * effect, and an import renames no stored property. Pure.
 *
 * @module
 */

import { countText, type Resource } from '@rollcall/protocol'
import type { Row, Rows } from '../row.ts'
import { groupBy } from './match.ts'
import { propertyOf } from './properties.ts'

type Machine = Pick<Row | Resource, 'properties'>

/** `mayChange` says whether the import changes stored machines. */
export function spellingNotes(
  stored: readonly Machine[],
  file: Pick<Rows, 'columns' | 'rows'>,
  mayChange: boolean,
): string[] {
  return [...ipNotes(stored, file, mayChange), ...statusNotes(stored, file)]
}

function ipNotes(
  stored: readonly Machine[],
  { columns, rows }: Pick<Rows, 'columns' | 'rows'>,
  mayChange: boolean,
): string[] {
  const column = otherSpellingIn(columns, 'ip')
  if (column !== undefined && !columns.includes('ip')) {
    return [
      `The column "${column}" keeps its name, but DNS and Ansible read only "ip". Import it with --update --map ${column}=ip, now and in later imports.`,
    ]
  }
  const hasIp = ({ properties }: Machine): boolean => propertyOf(properties, 'ip') !== undefined
  const hostnameOf = ({ properties }: Machine): string | undefined =>
    propertyOf(properties, 'hostname')
  const repaired = new Set(mayChange ? rows.filter(hasIp).map(hostnameOf) : [])
  const lacking = stored.filter((machine) => !hasIp(machine) && !repaired.has(hostnameOf(machine)))
  return countsOf(lacking, 'ip').map(
    ([name, machines]) =>
      `The property "${name}" of ${machines} is not read by DNS and Ansible, which need "ip". Import the addresses again with --update --map ${name}=ip.`,
  )
}

function statusNotes(
  stored: readonly Machine[],
  { columns, rows }: Pick<Rows, 'columns' | 'rows'>,
): string[] {
  const column = otherSpellingIn(columns, 'status')
  if (column === undefined) {
    return countsOf(columns.includes('status') ? stored : [], 'status').map(
      ([name, machines]) =>
        `The column "status" is the status of a machine, and does not change the property "${name}" of ${machines}. To write that property, use --map status=${name}.`,
    )
  }
  const isOffline = ({ properties }: Machine): boolean =>
    propertyOf(properties, column)?.toLowerCase() === 'offline'
  if (columns.includes('status') || !rows.some(isOffline)) return []
  return [
    `The column "${column}" is an ordinary property, so "offline" has no effect there. To set the status of the machines, use --map ${column}=status.`,
  ]
}

/** Returns each other spelling of a property, with a text that counts the machines that have it. */
function countsOf(stored: readonly Machine[], exact: string): [name: string, machines: string][] {
  const byName = groupBy(stored, ({ properties }) =>
    otherSpellingIn(Object.keys(properties), exact),
  )
  return Array.from(byName, ([name, { length }]) => [name, countText(length, 'stored machine')])
}

function otherSpellingIn(names: readonly string[], exact: string): string | undefined {
  return names.find((name) => name !== exact && name.toLowerCase() === exact)
}
