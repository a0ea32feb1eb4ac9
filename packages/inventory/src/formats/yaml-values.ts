/**
 * Parses YAML, and keeps each value as its original text, such as `07` or `no`.
 *
 * An inventory is data, not configuration: it may have several documents and merge keys, and its
 * errors refer to rows. So this module has the library convert it to plain values, and does not use
 * `YamlDocument`.
 *
 * @module
 */

import { LineCounter, parseAllDocuments } from 'yaml'
import { invalidArgument } from '@rollcall/protocol'
import { listIn } from './read-objects.ts'
import { readSimpleItems } from './simple-yaml.ts'

/** Limits the expansion of nested aliases. */
const ALIASES_MAX = 200_000

/** Returns the documents that are not empty. Throws `invalid_argument` with the line. */
export function parseYamlValues(text: string, name: string): unknown[] {
  const simple = readSimpleItems(text)
  if (simple === undefined) return parseDocuments(text, name)
  const documents = parseDocuments(simple.rest, name)
  const list = listIn(documents[0])
  // If a quote or a bracket spans what looked like several items, the library finds a different
  // number of items. Then parse the whole text with the library.
  if (list?.length !== simple.values.length) return parseDocuments(text, name)
  return [list.map((item, at) => simple.values[at] ?? item)]
}

/** Like `parseYamlValues`, but without the fast path for simple items. */
export function parseDocuments(text: string, name: string): unknown[] {
  const lineCounter = new LineCounter()
  const documents = parseAllDocuments(text, {
    lineCounter,
    schema: 'failsafe',
    customTags: ['null', { tag: '!unsafe', resolve: (value: string) => value }],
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
