import type { KeyValue } from '../engine.ts'
import { SYNTAX_PREFIX } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

/** A value that a caller wants to write below a prefix with a syntax rule. */
export interface CheckedValue {
  readonly key: string
  /** The flags that the key will have after the write. Undefined if they are 0. */
  readonly flags: string | undefined
  readonly value: Uint8Array
}

/** The prefixes of users' keys that have a syntax rule. */
export class SyntaxTable implements Reducer {
  readonly prefixes = new Set<string>()

  covers(key: string): boolean {
    for (const prefix of this.prefixes) if (key.startsWith(prefix)) return true
    return false
  }

  put({ key }: KeyValue): void {
    this.prefixes.add(key.slice(SYNTAX_PREFIX.length))
  }

  delete(key: string): void {
    this.prefixes.delete(key.slice(SYNTAX_PREFIX.length))
  }
}
