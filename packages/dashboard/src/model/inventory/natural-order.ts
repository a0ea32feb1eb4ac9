/**
 * Sorts property values as people expect: numbers, then IPv4 and IPv6 addresses, then other texts.
 *
 * @module
 */

import type { Direction } from '../sorting.ts'

interface SortKey {
  readonly text: string
  readonly rank: number
  readonly size: number | bigint
}

const RANKS = { number: 0, ipv4: 1, ipv6: 2, text: 3 } as const
const NUMBER = /^[+-]?\d+(?:\.\d+)?$/
/** An address may be the first of a list, or have a prefix length. */
const IPV4 = /^\d{1,3}(?:\.\d{1,3}){3}(?=$|[\s,/:])/
const IPV6 = /^[\da-f]{0,4}(?::[\da-f]{0,4}){2,7}(?=$|[\s,/%])/i
const IPV6_GROUPS = 8

/** Sorts rows by a value. Equal rows keep their order, and rows without a value are always last. */
export function inNaturalOrder<Row>(
  rows: readonly Row[],
  valueOf: (row: Row) => string,
  direction: Direction = 'ascending',
): Row[] {
  const groups = new Map<string, Row[]>()
  for (const row of rows) {
    const value = valueOf(row).trim()
    const group = groups.get(value)
    if (group) group.push(row)
    else groups.set(value, [row])
  }
  const collator = new Intl.Collator(undefined, { numeric: true })
  const values = [...groups.keys()]
    .filter((value) => value !== '')
    .map(sortKeyOf)
    .sort((left, right) => {
      if (left.rank !== right.rank) return left.rank - right.rank
      if (left.size !== right.size) return left.size < right.size ? -1 : 1
      return collator.compare(left.text, right.text)
    })
    .map(({ text }) => text)
  if (direction === 'descending') values.reverse()
  return [...values, ''].flatMap((value) => groups.get(value) ?? [])
}

function sortKeyOf(text: string): SortKey {
  if (NUMBER.test(text)) return { text, rank: RANKS.number, size: Number(text) }
  const [ipv4] = IPV4.exec(text) ?? []
  if (ipv4) {
    const size = ipv4.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
    return { text, rank: RANKS.ipv4, size }
  }
  const [ipv6] = IPV6.exec(text) ?? []
  if (ipv6) return { text, rank: RANKS.ipv6, size: sizeOfIpv6(ipv6) }
  return { text, rank: RANKS.text, size: 0 }
}

/** Also orders MAC addresses, which look like the start of an IPv6 address. */
function sizeOfIpv6(address: string): bigint {
  const [head = [], tail = []] = address.split('::').map((half) => half.split(':'))
  const omitted = Array.from({ length: IPV6_GROUPS - head.length - tail.length }, () => '')
  const digits = [...head, ...omitted, ...tail].map((group) => group.padStart(4, '0'))
  return BigInt(`0x${digits.join('')}`)
}
