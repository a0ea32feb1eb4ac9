/**
 * Checks that namespaces form a tree, and that all content is in an existing namespace. A backup
 * from another source may break these rules even if each entry is valid by itself.
 *
 * @module
 */

import { decodeRecord } from '../json-record.ts'
import { FAMILY, parseListKey, parseNamespaceKey, siblingKey } from '../key-schema.ts'
import { BUILT_IN, NamespaceRecord, ROOT_ID } from '../namespaces/namespace-record.ts'
import { isResource } from '../resources/resource-record.ts'
import { invalidBackup } from './format.ts'
import type { BackupEntry } from './parse-line.ts'

/** Far more than a view can hold. The limit keeps a large file from filling the memory. */
const NAMESPACES_MAX = 2_000_000

interface TreeLink {
  readonly parent: string
  readonly name: string
  readonly line: number
  /** Whether the backup also has the key that maps the namespace's name to its id. */
  isNamed: boolean
}

/** Checks the entries of a backup in order: namespaces come before their content. */
export class TreeCheck {
  readonly #places = new Map<string, TreeLink>()

  constructor() {
    for (const [id, { parent, name }] of BUILT_IN) {
      this.#places.set(id, { parent, name, line: 0, isNamed: true })
    }
  }

  /** Checks the next entry. Throws `invalid_backup`. */
  take(entry: BackupEntry, line: number): void {
    const family = entry.key.charAt(0)
    if (family === FAMILY.namespace) this.#takeNamespace(entry, line)
    else if (family === FAMILY.sibling) this.#takeName(entry, line)
    else if (family === FAMILY.resource || family === FAMILY.template) this.#takeRow(entry, line)
  }

  /**
   * Throws `invalid_backup` if a namespace is not connected to the root, or if the key that maps
   * its name to its id is missing.
   */
  finish(): void {
    const rooted = new Set([ROOT_ID])
    for (const [id, { line, isNamed }] of this.#places) {
      if (!isNamed) throw fault(line, 'the key with the name of this namespace is missing.')
      if (!this.#isRooted(id, rooted)) {
        throw fault(line, 'the parent of this namespace does not exist, or is below it.')
      }
    }
  }

  #takeNamespace({ key, value }: BackupEntry, line: number): void {
    const id = parseNamespaceKey(key)
    const record = id !== '' && decodeRecord(NamespaceRecord, value)
    if (!record) throw invalidBackup(line, 'value', 'this namespace is not valid.')
    const { parent, name } = record
    const builtIn = BUILT_IN.get(id)
    if (builtIn && (builtIn.parent !== parent || builtIn.name !== name)) {
      throw fault(line, 'a built-in namespace is not at its place.')
    }
    this.#places.set(id, { parent, name, line, isNamed: builtIn !== undefined })
    if (this.#places.size > NAMESPACES_MAX) {
      throw fault(line, `a backup must not have more than ${NAMESPACES_MAX} namespaces.`)
    }
  }

  #takeName({ key, value }: BackupEntry, line: number): void {
    const place = this.#places.get(value.toString())
    if (!place || siblingKey(place.parent, place.name) !== key) {
      throw fault(line, 'the name belongs to a namespace that does not exist.')
    }
    place.isNamed = true
  }

  #takeRow({ key, value }: BackupEntry, line: number): void {
    const row = parseListKey(key)
    if (!row || row.type === '' || (row.kind === 'row' && row.key === '')) {
      throw invalidBackup(line, 'key', 'this name of a resource is not valid.')
    }
    if (!this.#places.has(row.nsId)) {
      throw fault(line, 'the namespace of this resource does not exist.')
    }
    if (row.kind === 'version' || isResource(value)) return
    throw invalidBackup(line, 'value', 'this resource is not valid.')
  }

  #isRooted(id: string, rooted: Set<string>): boolean {
    const way: string[] = []
    let at = id
    while (!rooted.has(at)) {
      const place = this.#places.get(at)
      if (!place || way.length > this.#places.size) return false
      way.push(at)
      at = place.parent
    }
    for (const one of way) rooted.add(one)
    return true
  }
}

function fault(line: number, message: string) {
  return invalidBackup(line, 'namespace', message)
}
