/**
 * Seeded configuration files. Each is put together from typical parts, and most then get a few of the
 * edits that break real files: a stray character, a lost one, a shifted line or a repeated line.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'

// prettier-ignore
const KEYS = [
  'server', 'port', 'name', 'url', 'spring.profiles', 'max-size', 'password', 'hosts', 'level', 'a', 'b',
  'c', 'd', 'city', '城市', '"quoted key"', "'[/**]'", '[a.b]', '404', '"404"', 'on', 'yes', '1.5', '2024-01-01',
]
// prettier-ignore
const SCALARS = [
  '8080', 'true', 'orders', 'two words', '1.0.3', '0x1F', '12:30', '~', 'Köln 🙂', '-1', '10s', 'a#b',
  '"double \\" \\u00f6\\n"', "'it''s'", '""', '"${A:b}"', "'*'", '!!str 1', 'http://db:80/a', 'x', 'y',
]
// prettier-ignore
const BLOCK_SCALARS = [
  ...SCALARS, '${DB_HOST:db-7}', 'jdbc:mysql://db/a?b=c&d=e', 'classpath*:mapper/**/*.xml', 'a, b', 'C:\\users', '',
]
// prettier-ignore
const YAML_STRAYS = [
  '\t', '\t', '\t', ' ', '  ', '\n', '\n\t\n', '\r\n', ':', ': ', '-', '- ', '#', ' #', '"', "'", '\\', ',', '[', ']',
  '{', '}', '!', '&', '*', '?', '|', '>', '%', '@', '`', '=', '.', '/', '_', '<<', '${a}', '@a.b@', '!Qaz2wsx',
  '\n---\n', '\n...\n', '\u00A0', '\u3000', '：', '\u001B', '\u0085', '\u2028', '\uFEFF',
]
// prettier-ignore
const PROPERTY_PARTS = [
  'key', 'list[]', '=', '=', ':', ' ', ' ', '\t', '\f', ',', '\n', '\n', '\n', '\r\n', '\r', '\n#', '\n!', '#', '!', '-',
  '\n#---', '\\', '\\\\', '\\\n', '\\u00f6', '\\users', '\\u12', 'u', 'ö', '\uFEFF', '\u2028',
]

export class GeneratedFiles {
  readonly #random: Random
  #anchors = 0

  constructor(random: Random) {
    this.#random = random
  }

  yaml(): string {
    const documents = this.#several(this.#below(5) === 0 ? 2 : 1, () => {
      this.#anchors = 0
      return this.#mapping('')
    })
    let text = this.#pick(['', '', '', '---\n', '# Orders\n']) + documents.join('---\n')
    for (let edits = this.#below(3); edits > 0; edits--) text = this.#edited(text)
    return text
  }

  properties(): string {
    return this.#several(12, () => this.#pick(PROPERTY_PARTS)).join('')
  }

  #mapping(indent: string): string {
    const keys = new Set(this.#several(3, () => this.#pick(KEYS)))
    const merge = this.#anchors > 0 && this.#below(4) === 0 ? `${indent}<<: ${this.#alias()}\n` : ''
    return merge + Array.from(keys, (key) => `${indent}${key}:${this.#value(indent)}`).join('')
  }

  /** Returns what follows the colon of a key or the hyphen of an item, up to the end of its last line. */
  #value(indent: string): string {
    const inner = `${indent}  `
    const scalar = (): string =>
      ` ${this.#pick(BLOCK_SCALARS)}${this.#pick(['\n', '\n', '\n\n', ' # why\n'])}`
    if (indent.length > 4 || this.#below(2) === 0) return scalar()
    return this.#pick([
      () => `\n${this.#mapping(inner)}`,
      () => this.#anchored(`\n${this.#mapping(inner)}`),
      () => `\n${this.#several(2, () => `${inner}-${this.#value(inner)}`).join('')}`,
      () => `\n${indent}- ${this.#mapping(inner).trimStart()}`,
      () => ` ${this.#flow(2)}\n`,
      () => ` ${this.#pick(['|', '>', '|-', '>+', '|2'])}\n${inner}first\n\n${inner} second: #\n`,
      () => ` first\n${inner}second\n`,
      () => ` "first\n${this.#pick(['', inner])}second"\n`,
      () => (this.#anchors > 0 ? ` ${this.#alias()}\n` : this.#anchored(scalar())),
    ])()
  }

  #flow(depth: number): string {
    const item = (): string =>
      depth > 0 && this.#below(5) === 0 ? this.#flow(depth - 1) : this.#pick(SCALARS)
    const comma = this.#pick([', ', ',', ',\n', ',\n        '])
    return this.#below(2) === 0
      ? `[${this.#several(3, item).join(comma)}]`
      : `{${this.#several(2, () => `${this.#pick(KEYS)}: ${item()}`).join(comma)}}`
  }

  #anchored(value: string): string {
    return ` &base${this.#anchors++}${value}`
  }

  #alias(): string {
    return `*base${this.#below(this.#anchors)}`
  }

  #edited(text: string): string {
    const characters = Array.from(text)
    const lines = text.split('\n')
    const at = this.#below(characters.length + 1)
    const line = this.#below(lines.length)
    const changeLine = (change: (old: string) => string): string =>
      lines.map((old, index) => (index === line ? change(old) : old)).join('\n')
    const stray = this.#pick(YAML_STRAYS)
    return this.#pick([
      () => characters.toSpliced(at, 0, stray).join(''),
      () => characters.toSpliced(at, 1 + this.#below(3)).join(''),
      () => changeLine((old) => stray + old),
      () => changeLine((old) => old + stray),
      () => changeLine((old) => old.replace(': ', () => `: ${stray}`)),
      () =>
        changeLine((old) =>
          this.#pick([` ${old}`, old.replace(/^ {1,2}/, ''), `${old}\n${old}`, '']),
        ),
    ])()
  }

  #several(most: number, make: () => string): string[] {
    return Array.from({ length: 1 + this.#below(most) }, make)
  }

  #pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)] as T
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit)
  }
}
