/**
 * Finds values that are probably mistakes: invalid addresses, and values that a spreadsheet has
 * corrupted. Properties are free text, so these are only warnings, and the values are stored
 * unchanged.
 *
 * @module
 */

import {
  isLoopback,
  PORT_MAX,
  propertyDoubt,
  trimmedName,
  visiblyQuoted,
  type TextDoubt,
} from '@rollcall/protocol'
import { IPV4, isIp } from '../is-ip.ts'
import type { Row } from '../row.ts'
import { groupBy } from './match.ts'
import { problemText } from './problems.ts'
import { MACHINE, propertyOf } from './properties.ts'

/** Checks a value of a column. Returns what is wrong with the value, or undefined. */
type Check = (value: string) => string | undefined

interface Doubt extends TextDoubt {
  readonly row: number
  readonly column: string
  readonly value: string
}

const NOTES_MAX = 20
const VALUE_SHOWN_LENGTH = 60
/** Longer values are not checked, because they are free text or long lists. */
const VALUE_MAX_LENGTH = 4_096

const MAC = /^(?:[\da-f]{2}([:-])(?:[\da-f]{2}\1){4}[\da-f]{2}|(?:[\da-f]{4}[.-]?){2}[\da-f]{4})$/i
const HOSTNAME = /^(?:[\p{L}\p{N}_](?:[\p{L}\p{M}\p{N}_-]{0,61}[\p{L}\p{M}\p{N}_])?(?:\.|$))+$/u
const CELL_ERROR = /^(?:#(?:N\/A|REF!|VALUE!|DIV\/0!|NAME\?|NUM!|NULL!|SPILL!|#{3,})|Err:\d{3})$/
/** How a spreadsheet saves a number of twelve digits or more. */
const ROUNDED_NUMBER = /^\d(?:[.,]\d+)?E\+(?:1[1-9]|[2-9]\d)$/
const LIST_SEPARATOR = /[\s,;]+/

/**
 * Selects a check by the last significant word of a column's name, as in `mgmt_ip`, `IP Address` or
 * `macAddr2`.
 */
const BY_WORD: readonly (readonly [RegExp, Check])[] = [
  [/^(?:ips?|ipv[46]|ipaddr|ipaddress|vip|netmask|cidr|ip地址)$/, ipFault],
  [/^(?:macs?|macaddr|macaddress|hwaddr|mac地址)$/, macFault],
]

/** Returns a sentence for each column and kind of mistake, with its rows. */
export function doubtsAbout(type: string, rows: readonly Row[]): string[] {
  const checks = new Map<string, Check | undefined>()
  const doubts: Doubt[] = []
  for (const { number, properties } of rows) {
    for (const [column, value] of Object.entries(properties)) {
      if (value === '' || value.length > VALUE_MAX_LENGTH) continue
      if (!checks.has(column)) checks.set(column, checkOf(type, column))
      const reason = textFault(value) ?? checks.get(column)?.(value)
      const doubt =
        propertyDoubt(type, column, value) ?? (reason === undefined ? undefined : { reason })
      if (doubt) doubts.push({ row: number, column, value, ...doubt })
    }
  }
  const groups = groupBy(doubts, ({ column, reason }) => `${column}\n${reason}`)
  const notes = [
    ...Array.from(groups.values(), noteOf),
    ...(type === MACHINE ? sharedIps(rows) : []),
  ]
  if (notes.length <= NOTES_MAX) return notes
  return [...notes.slice(0, NOTES_MAX), `And ${notes.length - NOTES_MAX} more doubtful values.`]
}

function noteOf(same: readonly [Doubt, ...Doubt[]]): string {
  const [{ column, value, reason, suggestion }] = same
  const question = suggestion === undefined ? '' : ` Did you mean ${quoted(suggestion)}?`
  const subject =
    same.length === 1 ? `${column} ${quoted(value)}` : `${column}, such as ${quoted(value)},`
  return problemText({
    rows: same.map(({ row }) => row),
    message: `${subject} ${reason}.${question}`,
  })
}

function checkOf(type: string, column: string): Check | undefined {
  if (type === MACHINE && column === 'hostname') return hostnameFault
  if (type === MACHINE && column === 'ip') return machineIpFault
  if (type === MACHINE && column === 'status') return statusFault
  if (column.toLowerCase() === 'port') return portFault
  const words = column.replaceAll(/([a-z])([A-Z])/g, '$1 $2').toLowerCase()
  const last = words
    .split(/[\s_.-]+/)
    .map((word) => word.replace(/(?<!ipv)\d+$/, ''))
    .findLast((word) => !/^(?:addr|address|addresses|)$/.test(word))
  const check = BY_WORD.find(([name]) => name.test(last ?? ''))?.[1]
  // Columns such as `use_ip` and `ipv6` may hold booleans.
  return check && ((value) => (/^(?:true|false|yes|no)$/i.test(value) ? undefined : check(value)))
}

function textFault(value: string): string | undefined {
  if (CELL_ERROR.test(value)) return 'is an error message of a spreadsheet'
  if (ROUNDED_NUMBER.test(value)) return 'is a long number that a spreadsheet has rounded'
  if (value.includes('\ufffd')) return 'has lost characters through a wrong encoding'
  return trimmedName(value) === value.trim() ? undefined : 'contains an invisible character'
}

function ipFault(value: string): string | undefined {
  const faulty = itemsOf(value).find((item) => !isIp(item))
  if (faulty === undefined) return undefined
  const hasZeros = IPV4.test(faulty.replaceAll(/\b0+(?=\d)/g, ''))
  return hasZeros ? 'has leading zeros, which programs reject or misread' : 'is not an IP address'
}

/**
 * Checks the `ip` of a machine. DNS reads this property, and accepts only comma-separated
 * addresses.
 */
function machineIpFault(value: string): string | undefined {
  const fault = ipFault(value)
  if (fault !== undefined || !/;|[^\s,]\s+[^\s,]/.test(value)) return fault
  return 'is ignored by DNS, which needs addresses that are separated by commas'
}

function statusFault(value: string): string | undefined {
  if (['online', 'dead', 'offline'].includes(value)) return undefined
  return 'is a manual status, so the machine never becomes dead when its agent stops. To store the column under another name, use --map status=lifecycle'
}

function macFault(value: string): string | undefined {
  return itemsOf(value).every((item) => MAC.test(item)) ? undefined : 'is not a MAC address'
}

function portFault(value: string): string | undefined {
  // A network switch's port has a name, such as `Gi0/1`, so check only numeric values.
  if (!/^-?[\d.]+$/.test(value)) return undefined
  return /^\d+$/.test(value) && Number(value) <= PORT_MAX ? undefined : 'is not a port number'
}

function hostnameFault(value: string): string | undefined {
  if (/^\d+(?:\.\d+){3}$/.test(value)) return ipFault(value)
  return value.length <= 253 && HOSTNAME.test(value) ? undefined : 'is not a valid hostname'
}

/**
 * Warns about machines with the same `ip`. Compares whole values, because lists also contain bridge
 * addresses, which machines legitimately share.
 */
function sharedIps(rows: readonly Row[]): string[] {
  const byIp = groupBy(rows, ({ properties }) => propertyOf(properties, 'ip'))
  return [...byIp].flatMap(([ip, same]) => {
    const machines = new Set(same.map(({ properties }) => propertyOf(properties, 'hostname')))
    if (machines.size === 1 || ipFault(ip) !== undefined || isLoopback(ip)) return []
    const message = `different machines have the ip ${quoted(ip)}.`
    return problemText({ rows: same.map(({ number }) => number), message })
  })
}

function itemsOf(list: string): string[] {
  return list.split(LIST_SEPARATOR).filter((item) => item !== '')
}

function quoted(value: string): string {
  const start = value.length > VALUE_SHOWN_LENGTH ? `${value.slice(0, VALUE_SHOWN_LENGTH)}…` : value
  return visiblyQuoted(start)
}
