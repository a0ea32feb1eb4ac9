/**
 * Parses the input of `rollcall txn`: the JSON of the HTTP API, but a value may also be text.
 *
 * @module
 */

import type { Txn, TxnCompare, TxnOperation } from '@rollcall/client'
import { invalidArgument, isObject, parseJsonText } from '@rollcall/protocol'

type Fields = Readonly<Record<string, unknown>>

/**
 * Throws `invalid_argument` if the input has another shape. The registry validates the compares and
 * operations.
 */
export function parseTxn(text: string): Txn {
  const txn = fieldsOf(parseJsonText(text, 'The transaction'), 'The transaction')
  const known = ['compares', 'then', 'otherwise']
  const unknown = Object.keys(txn).find((name) => !known.includes(name))
  if (unknown !== undefined) {
    throw invalidArgument(`A transaction has the fields ${known.join(', ')}, but no "${unknown}".`)
  }
  return {
    compares: listOf(txn, 'compares').map((item) => withValue(item) as unknown as TxnCompare),
    then: listOf(txn, 'then').map(operationOf),
    otherwise: listOf(txn, 'otherwise').map(operationOf),
  }
}

function operationOf(item: Fields): TxnOperation {
  if (!('put' in item)) return item as unknown as TxnOperation
  const put = withValue(fieldsOf(item['put'], 'The value of "put"'))
  if (!('value' in put)) throw invalidArgument('"put" needs "value" or "valueBase64".')
  return { ...item, put } as unknown as TxnOperation
}

/** Decodes `valueBase64`; `value` is already text. */
function withValue({ valueBase64, ...others }: Fields): Fields {
  if (valueBase64 === undefined) {
    const { value } = others
    if (value === undefined || typeof value === 'string') return others
    throw invalidArgument('"value" must be a string; use "valueBase64" for bytes.')
  }
  if ('value' in others) throw invalidArgument('Give "value" or "valueBase64", not both.')
  return { ...others, value: bytesOf(valueBase64) }
}

function bytesOf(base64: unknown): Uint8Array {
  const bytes = typeof base64 === 'string' ? Buffer.from(base64, 'base64') : undefined
  if (bytes && bytes.toString('base64') === base64) return bytes
  throw invalidArgument('"valueBase64" is not base64.')
}

function listOf(txn: Fields, name: string): readonly Fields[] {
  const list = txn[name] ?? []
  if (!Array.isArray(list)) throw invalidArgument(`"${name}" must be a list.`)
  return list.map((item) => fieldsOf(item, `Each of "${name}"`))
}

function fieldsOf(value: unknown, what: string): Fields {
  if (isObject(value)) return value
  throw invalidArgument(`${what} must be an object.`)
}
