/**
 * Reads the file: YAML, which includes JSON. The reader walks the syntax tree instead of an
 * object, so that each problem has a line and a column.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { decodeYaml, YamlDocument } from '@rollcall/protocol/yaml'
import { isMap, isScalar, isSeq, type Node, type YAMLMap } from 'yaml'
import { FIELDS, SECTIONS } from './fields.ts'
import { nearKey, unknownKey, type Layer, type RawSetting } from './layer.ts'

/** Reads the file; the only I/O of this folder. Throws `invalid_argument`, or a system error. */
export function readConfigFile(path: string): string {
  return decodeYaml(readFileSync(path), `the file ${path}`)
}

/** Reads the text of a file. `path` is only for messages. */
export function fileLayer(path: string, text: string): Layer {
  return new FileReader(path, text).read()
}

class FileReader {
  readonly #path: string
  readonly #document: YamlDocument
  readonly #settings: RawSetting[] = []
  readonly #problems: string[] = []

  constructor(path: string, text: string) {
    this.#path = path
    this.#document = new YamlDocument(text, 'typed')
  }

  read(): Layer {
    const { faults, root } = this.#document
    for (const { offset, problem } of faults)
      this.#problems.push(`${this.#at(offset)} is ${problem}`)
    // The parser misreads the text after a syntax error, which would add false problems.
    if (this.#problems.length === 0) this.#readRoot(root)
    return { origin: 'file', settings: this.#settings, problems: this.#problems }
  }

  #readRoot(root: Node | null): void {
    if (isMap(root)) this.#readMap(root, [])
    else if (root !== null && !isEmpty(root)) {
      this.#problems.push(`${this.#where(root)} must hold options as "key: value"`)
    }
  }

  #readMap(map: YAMLMap, path: readonly string[]): void {
    for (const { key, value } of map.items) {
      // YAML reads all of `{token:secret}` as a key. No option has a colon in its name.
      const name = isScalar(key)
        ? String(key.value).replace(/:.*/s, ':…')
        : 'a key that is not text'
      this.#readEntry([...path, name].join('.'), this.#document.resolved(value), key)
    }
  }

  #readEntry(key: string, value: Node | null, keyNode: unknown): void {
    const label = `${key} (${this.#where(keyNode)})`
    const field = FIELDS.find((candidate) => candidate.key === key)
    if (field !== undefined) {
      const raw = isSeq(value)
        ? value.items.map((item) => this.#itemOf(item))
        : settingOfNode(value)
      this.#settings.push({ field, raw, label })
    } else if (!SECTIONS.has(key)) {
      this.#problems.push(unknownKey(label, nearKey(key)))
    } else if (isMap(value)) {
      this.#readMap(value, key.split('.'))
    } else if (!isEmpty(value)) {
      this.#problems.push(`${label} must hold options as "key: value"`)
    }
  }

  #itemOf(item: unknown): unknown {
    return settingOfNode(this.#document.resolved(item))
  }

  #where(node: unknown): string {
    return this.#at((node as Node | null)?.range?.[0] ?? 0)
  }

  #at(offset: number): string {
    const { line, col } = this.#document.positionOf(offset)
    return `${this.#path}:${line}:${col}`
  }
}

/** True when a key has no value, as when every line under it is commented out. */
function isEmpty(node: Node | null): boolean {
  return node === null || (isScalar(node) && node.value === null)
}

/**
 * Returns the value of a YAML node. A map or a nested list is returned empty, since no field
 * accepts it.
 */
function settingOfNode(node: Node | null): unknown {
  if (node === null) return null
  if (isScalar(node)) return node.value
  return isMap(node) ? {} : []
}
