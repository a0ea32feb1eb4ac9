/**
 * Parses YAML so that each value stays the text that the file has, such as `07` or `no`.
 *
 * An inventory is data, not configuration: it may have several documents and merge keys, and its
 * problems name rows. So the library converts it to plain values, without `YamlDocument`.
 *
 * @module
 */

import { LineCounter, parseAllDocuments } from 'yaml'
import { invalidArgument } from '@rollcall/protocol'
import { listIn } from './read-objects.ts'
import { readSimpleItems } from './simple-yaml.ts'

/** Limits what aliases of aliases can expand to. */
const ALIASES_MAX = 200_000

/** Returns the documents that are not empty. Throws `invalid_argument` with the line. */
export function parseYamlValues(text: string, name: string): unknown[] {
  const simple = readSimpleItems(text)
  if (simple === undefined) return parseDocuments(text, name)
  const documents = parseDocuments(simple.rest, name)
  const list = listIn(documents[0])
  // The library finds other items if a quote or a bracket spans what looked like several.
  if (list?.length !== simple.values.length) return parseDocuments(text, name)
  return [list.map((item, at) => simple.values[at] ?? item)]
}

/** As `parseYamlValues`, with the library alone. */
export function parseDocuments(text: string, name: string): unknown[] {
  const lineCounter = new LineCounter()
  const documents = parseAllDocuments(text, {
    lineCounter,
    schema: 'failsafe',
    customTags: ['null'],
    resolveKnownTags: false,
    merge: true,
    stringKeys: true,
    prettyErrors: false,
  })
  const values = documents.map((document): unknown => {
    const [fault] = [...document.errors, ...document.warnings]
    if (fault) {
      const { line } = lineCounter.linePos(fault.pos[0])
      throw invalidArgument(`${name} is not valid YAML in line ${line}: ${fault.message}.`, {
        line,
      })
    }
    try {
      return document.toJS({ maxAliasCount: ALIASES_MAX }) as unknown
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      throw invalidArgument(`${name} is not valid YAML: ${reason}.`)
    }
  })
  return values.filter((value) => value !== null)
}
