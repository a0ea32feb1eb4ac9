import { Type } from 'typebox'
import type { KeyValue } from '../engine.ts'
import { decodeRecord } from '../json-record.ts'
import { SYNTAX_PREFIX } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

/** A value that a caller wants to write below a prefix with a syntax rule. */
export interface CheckedValue {
  readonly key: string
  /** The flags that the key will have after the write. Undefined if they are 0. */
  readonly flags: string | undefined
  readonly value: Uint8Array
  /** Whether one of the rules that cover the key is strict. */
  readonly isStrict: boolean
}

/** The record of any other rule is `{}`. Earlier releases read only the key of a record. */
const StrictRecord = Type.Object({ strict: Type.Literal(true) })

/** The prefixes of users' keys that have a syntax rule. */
export class SyntaxTable implements Reducer {
  readonly prefixes = new Set<string>()
  /** Those of `prefixes` whose rule is strict. */
  readonly strictPrefixes = new Set<string>()

  covers(key: string): boolean {
    return startsWithAny(key, this.prefixes)
  }

  coversStrictly(key: string): boolean {
    return startsWithAny(key, this.strictPrefixes)
  }

  put({ key, value }: KeyValue): void {
    const prefix = key.slice(SYNTAX_PREFIX.length)
    this.prefixes.add(prefix)
    if (decodeRecord(StrictRecord, value)) this.strictPrefixes.add(prefix)
    else this.strictPrefixes.delete(prefix)
  }

  delete(key: string): void {
    const prefix = key.slice(SYNTAX_PREFIX.length)
    this.prefixes.delete(prefix)
    this.strictPrefixes.delete(prefix)
  }
}

function startsWithAny(key: string, prefixes: ReadonlySet<string>): boolean {
  for (const prefix of prefixes) if (key.startsWith(prefix)) return true
  return false
}
