/**
 * Converts JSON and YAML objects into rows. The parsers have kept each number as its original text.
 *
 * @module
 */

import { isObject, invalidArgument } from '@rollcall/protocol'
import type { Row, Rows } from '../row.ts'
import {
  headerOf,
  propertiesAmong,
  rowFault,
  rowFromCells,
  targetsOf,
  type Column,
  type ColumnOptions,
} from './columns.ts'

export interface NumberedItem {
  readonly number: number
  readonly value: unknown
}

interface Flat {
  readonly number: number
  readonly headers: string[]
  readonly values: (string | undefined)[]
  readonly isExact: boolean
}

/**
 * The maximum number of values in a row. It exceeds the limit for a resource, because columns can
 * still be dropped. It also stops a cycle of YAML aliases.
 */
const VALUES_MAX = 4_096
const DEPTH_MAX = 16
/** The fields of a resource in the API. */
const FIELDS: ReadonlySet<string> = new Set([
  'id',
  'ns',
  'properties',
  'type',
  'revision',
  'incomplete',
])

/**
 * Returns the items of a document that is a list, or an object that wraps a list. Otherwise
 * undefined.
 */
export function listIn(document: unknown): readonly unknown[] | undefined {
  if (Array.isArray(document)) return document as unknown[]
  if (!isObject(document)) return undefined
  const values = Object.values(document)
  const list = document['resources'] ?? document['results'] ?? (values.length === 1 && values[0])
  return Array.isArray(list) ? (list as unknown[]) : undefined
}

/** Reads a file that has one document. */
export function readList(document: unknown, options: ColumnOptions): Omit<Rows, 'format'> {
  const list = listIn(document)
  if (list === undefined) {
    throw invalidArgument(
      `${options.name} must hold a list of resources, or an object with that list in "resources".`,
    )
  }
  const read = readObjects(numbered(list), options)
  if (!isObject(document) || typeof document['next'] !== 'string') return read
  const note = 'The list is one page of a longer list: it has a "next".'
  return { ...read, notes: [...read.notes, note] }
}

export function numbered(list: readonly unknown[]): NumberedItem[] {
  return list.map((value, at) => ({ number: at + 1, value }))
}

export function readObjects(
  items: readonly NumberedItem[],
  options: ColumnOptions,
): Omit<Rows, 'format'> {
  const skipped = new Set<string>()
  const flats = items.map((item) => flatOf(item, skipped, options))
  const columns = new Map<string, Column>()
  for (const { headers, isExact } of flats) {
    for (const header of headers) if (!columns.has(header)) columns.set(header, { header, isExact })
  }
  const targets = targetsOf([...columns.values()], options, (one, other) =>
    flats.some(({ headers }) => headers.includes(one.header) && headers.includes(other.header)),
  )
  const byHeader = new Map([...columns.keys()].map((header, at) => [header, targets[at]]))
  const rows = flats.map(({ number, headers, values }): Row => {
    const own = headers.map((header) => byHeader.get(header) ?? '')
    const seen = new Set<string>()
    own.forEach((target, at) => {
      if (target === '' || values[at] === undefined) return
      if (seen.has(target)) throw rowFault(options, number, `it has two values for "${target}"`)
      seen.add(target)
    })
    return rowFromCells(number, own, values)
  })
  const names = [...skipped].slice(0, 10).map((field) => `"${field}"`)
  const notes =
    names.length > 0 ? [`Fields beside "properties" were skipped: ${names.join(', ')}.`] : []
  return { columns: propertiesAmong(targets), rows, notes }
}

function flatOf(
  { number, value }: NumberedItem,
  skipped: Set<string>,
  options: ColumnOptions,
): Flat {
  if (!isObject(value)) {
    throw rowFault(options, number, 'a resource must be an object, such as {"hostname": "web-1"}')
  }
  const { id, ns, properties } = value
  const flat: Flat = { number, headers: [], values: [], isExact: isObject(properties) }
  const add = (header: string, part: unknown, depth: number): void => {
    if (depth > DEPTH_MAX || flat.headers.length === VALUES_MAX) {
      const problem = `it has more than ${VALUES_MAX} values or ${DEPTH_MAX} levels`
      throw rowFault(options, number, problem)
    }
    if (header === '') throw rowFault(options, number, 'a field has no name')
    const parts = typeof part === 'object' && part !== null ? Object.entries(part) : []
    for (const [name, inner] of parts) add(`${header}.${name}`, inner, depth + 1)
    if (parts.length > 0) return
    flat.headers.push(header)
    flat.values.push(typeof part === 'string' || typeof part === 'boolean' ? `${part}` : undefined)
  }
  for (const [field, part] of Object.entries({ id, ns })) {
    if (typeof part !== 'object' || part === null) continue
    throw rowFault(options, number, `"${field}" must be a single value`)
  }
  if (isObject(properties)) {
    if (id !== undefined) add('id', id, 0)
    if (ns !== undefined) add('ns', ns, 0)
    for (const name of Object.keys(properties)) add(headerOf(name), properties[name], 0)
    for (const field of Object.keys(value)) if (!FIELDS.has(field)) skipped.add(field)
  } else if (properties === undefined) {
    for (const name of Object.keys(value)) add(name, value[name], 0)
  } else throw rowFault(options, number, '"properties" must be an object')
  return flat
}
