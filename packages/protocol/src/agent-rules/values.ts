/**
 * Reads the individual values of a rule. Each method reports an invalid value, and returns
 * undefined if the value is invalid or missing.
 *
 * @module
 */

import { isScalar } from 'yaml'
import { durationMsOf } from '../text/times.ts'
import type { Item, YamlReader } from '../text/yaml-reader.ts'

type Range = readonly [minimum: number, maximum: number]

export class Values {
  readonly yaml: YamlReader

  constructor(yaml: YamlReader) {
    this.yaml = yaml
  }

  /**
   * Reads one value. Unquoted `null` and `~` are invalid, since the author does not mean them as
   * text.
   */
  one<T>(item: Item, parse: (text: string) => T | undefined, problem: string): T | undefined {
    if (item.isMissing) return undefined
    const isPlain = isScalar(item.node) && item.node.type === 'PLAIN'
    const read = (text: string): T | undefined =>
      isPlain && /^(null|~)$/.test(text) ? undefined : parse(text)
    return this.yaml.text(item, read, problem)
  }

  matching(item: Item, pattern: RegExp, problem: string): string | undefined {
    return this.one(item, (text) => (pattern.test(text) ? text : undefined), problem)
  }

  /** A single value counts as a list of one. */
  list<T>(
    item: Item,
    { key, max }: { readonly key: string; readonly max: number },
    read: (item: Item) => T | undefined,
  ): T[] | undefined {
    if (item.isMissing) return undefined
    const items = this.yaml.list(item)
    if (!item.node) this.yaml.report(item, `"${key}" has no value; give it one, or omit it`)
    if (items.length > max) this.yaml.report(item, `"${key}" can have at most ${max} entries`)
    return items
      .slice(0, max)
      .map((one) => read(one))
      .filter((value) => value !== undefined)
  }

  flag(item: Item, key: string): boolean | undefined {
    const text = this.matching(item, /^(true|false)$/i, `"${key}" must be true or false`)
    return text === undefined ? undefined : text.toLowerCase() === 'true'
  }

  count(item: Item, key: string, range: Range): number | undefined {
    const parse = (text: string): number | undefined =>
      /^\d{1,9}$/.test(text) ? within(Number(text), range) : undefined
    return this.one(item, parse, `"${key}" must be a whole number from ${range.join(' to ')}`)
  }

  /** The unit is required: `ttl: 30000` could be meant as seconds. */
  durationMs(item: Item, key: string, range: Range): number | undefined {
    const parse = (text: string): number | undefined =>
      /\d$/.test(text) ? undefined : within(durationMsOf(text) ?? Number.NaN, range)
    const bounds = range.map((ms) => durationText(ms)).join(' to ')
    return this.one(item, parse, `"${key}" must be a duration from ${bounds}, in ms, s or m`)
  }
}

function within(value: number, [minimum, maximum]: Range): number | undefined {
  return value >= minimum && value <= maximum ? value : undefined
}

function durationText(ms: number): string {
  if (ms % 60_000 === 0) return `${ms / 60_000}m`
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}
