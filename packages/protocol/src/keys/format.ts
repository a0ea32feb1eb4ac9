/**
 * The format of the value of a key. `syntax.ts` has the parsers.
 *
 * @module
 */

import { NACOS_PREFIX, NACOS_TYPES, nacosTypeOf } from '../nacos/config.ts'
import type { KvHistory, KvSyntax, KvVersion } from './kv.ts'

/** The formats with their display names. */
export const KEY_FORMATS = {
  json: 'JSON',
  yaml: 'YAML',
  properties: 'properties',
  xml: 'XML',
  toml: 'TOML',
} as const
export type KeyFormat = keyof typeof KEY_FORMATS

/**
 * Returns the format of a key's value: the type of a Nacos configuration, or else the format that
 * the key's extension implies. The type `text` is ignored, since Nacos clients send it by default.
 * The flags of other keys are ignored too, since they may mean anything.
 */
export function keyFormatOf(key: string, flags?: string): KeyFormat | undefined {
  const types = [nacosTypeOf(key, key.startsWith(NACOS_PREFIX) ? flags : '0'), nacosTypeOf(key)]
  return types.find((type): type is KeyFormat => type in KEY_FORMATS)
}

/**
 * Returns the flags that store the type of a Nacos configuration, and undefined for any other key.
 * Flags that name no type belong to a Consul client. They count as `"0"`, which means that the
 * extension decides the type.
 */
export function typeFlagsOf(key: string, flags: string): string | undefined {
  if (!key.startsWith(NACOS_PREFIX)) return undefined
  return Number(flags) <= NACOS_TYPES.length ? flags : '0'
}

/**
 * Returns the flags that a rollback must write to restore the type of a version. Returns undefined if
 * the key already has that type, or if the version has no recorded type.
 */
export function flagsToRestore(
  { modRevision, versions }: Pick<KvHistory, 'modRevision' | 'versions'>,
  { flags }: Pick<KvVersion, 'flags'>,
): string | undefined {
  const presentFlags = modRevision === 0 ? '0' : versions[0]?.flags
  return flags === presentFlags ? undefined : flags
}

export interface SyntaxRule {
  readonly prefix: string
  /** Whether the rule also refuses the YAML and properties that only Spring Boot cannot load. */
  readonly isStrict: boolean
}

/** Returns the rule that decides for a key. All rules that cover a key apply, so a strict one wins. */
export function syntaxRuleOf(
  { prefixes, strictPrefixes = [] }: KvSyntax,
  key: string,
): SyntaxRule | undefined {
  const covers = (prefix: string): boolean => key.startsWith(prefix)
  const strictPrefix = strictPrefixes.find(covers)
  const prefix = strictPrefix ?? prefixes.find(covers)
  return prefix === undefined ? undefined : { prefix, isStrict: strictPrefix !== undefined }
}

/** Lines and columns count from 1. */
export interface SyntaxFault {
  readonly line: number
  readonly column: number
  /**
   * Starts in lowercase, and has no full stop. It may name an element or a tag, but quotes no
   * value.
   */
  readonly reason: string
  /** Set if the value is valid for other programs, so that only a strict rule refuses it. */
  readonly isSpringOnly?: true
}

/** Returns words such as `not valid JSON in line 1, column 2: expected a value`. */
export function faultText(format: KeyFormat, fault: SyntaxFault): string {
  const { line, column, reason } = fault
  const reader = fault.isSpringOnly ? ' for Spring Boot' : ''
  return `not valid ${KEY_FORMATS[format]}${reader} in line ${line}, column ${column}: ${reason}`
}
