import { keyFormatOf, type RegistryError } from '@rollcall/protocol'
import { syntaxFaultOf, syntaxRefusal } from '@rollcall/protocol/syntax'
import type { CheckedValue } from '../../catalog/index.ts'

/** The plain data of an error, because a thread cannot send a `RegistryError`. */
export type Refusal = Pick<RegistryError, 'message' | 'details'>

/** Returns why the first invalid value is refused. A key without a known format passes. */
export function firstRefusal(values: readonly CheckedValue[]): Refusal | undefined {
  for (const { key, flags, value, isStrict } of values) {
    const format = keyFormatOf(key, flags)
    const fault = format && syntaxFaultOf(format, value, { isStrict })
    if (!fault) continue
    const { message, details } = syntaxRefusal(key, format, fault)
    return { message, details }
  }
  return undefined
}
