/**
 * `rollcall txn`: runs one transaction on keys.
 *
 * @module
 */

import type { Command } from 'commander'
import type { Txn, TxnAnswer, TxnCompare, TxnOperation, TxnResult } from '@rollcall/client'
import {
  base64Of,
  decodeText,
  invalidArgument,
  isObject,
  LIMITS,
  parseJsonText,
} from '@rollcall/protocol'
import { keyWarnings } from '@rollcall/inventory/keys'
import { openCall } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { readInput } from '../../io/input-file.ts'
import { warnOfHeldKeys, type KeyWrite } from './held-keys.ts'
import { noteOfLostValues } from './lost-values.ts'
import { valueText } from './value-text.ts'

interface Flags extends ClientFlags {
  readonly file?: string
}

const HELP = `
The transaction is JSON, and is read from standard input or from --file:

  {"compares":  [{"key": "a", "modRevision": 7}],
   "then":      [{"put": {"key": "a", "value": "text"}}, {"delete": {"key": "b"}}],
   "otherwise": [{"get": {"key": "a"}}]}

Compares: exists, modRevision, createRevision (with op =, < or >), value; for a prefix: empty,
unchangedSince. Operations: put (with lease), delete, deletePrefix, get. Use valueBase64 for a
value that is not text.

The exit code is 1 if a compare fails. The operations of "otherwise" have then run, and their
results are printed.`

export function addTxn(program: Command, context: CommandContext): void {
  const command = program
    .command('txn')
    .description('run several operations on keys in one transaction, if all compares succeed')
    .option('--file <FILE>', 'read this file instead of standard input')
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (flags: Flags) => {
    const { bytes } = await readInput(flags.file, LIMITS.catalogBodyMaxBytes, context)
    const txn = parseTxn(decodeText(bytes, { name: 'The transaction' }))
    await using call = await openCall(flags, context)
    const operations = [...(txn.then ?? []), ...(txn.otherwise ?? [])]
    await warnOfHeldKeys(call, operations.flatMap(writeOf))
    const noteOf = (branch: readonly TxnOperation[] = []) =>
      noteOfLostValues(call, branch.flatMap(writeOf))
    const ifDone = await noteOf(txn.then)
    const ifNot = await noteOf(txn.otherwise)
    const answer = await call.client.txn(txn)
    const puts = operations.flatMap((operation) => ('put' in operation ? operation.put : []))
    for (const warning of keyWarnings(puts)) call.warn(warning)
    call.print({ ...answer, results: answer.results.map(wireOf) }, () => answerLines(answer))
    if (answer.succeeded) return ifDone()
    ifNot()
    context.exitWith(EXIT.failed)
  })
}

function writeOf(operation: TxnOperation): KeyWrite[] {
  if ('put' in operation) return [{ key: operation.put.key, does: 'put' }]
  if ('delete' in operation) return [{ key: operation.delete.key, does: 'delete' }]
  return 'get' in operation ? [] : [{ key: operation.deletePrefix.prefix, does: 'deletePrefix' }]
}

function answerLines({ succeeded, revision, results }: TxnAnswer): readonly string[] {
  const first = succeeded ? 'Succeeded' : 'Not done, a compare did not hold'
  return [`${first}, at revision ${revision}.`, ...results.map(resultLine)]
}

function resultLine(result: TxnResult): string {
  if ('put' in result) return `put ${result.put.modRevision}`
  if ('deleted' in result) return `deleted ${result.deleted}`
  const { get } = result
  return get === null ? 'got nothing' : `got ${get.modRevision} ${valueText(get.value)}`
}

function wireOf(result: TxnResult): object {
  if (!('get' in result) || result.get === null) return result
  const { value, modRevision } = result.get
  return { get: { valueBase64: base64Of(value), modRevision } }
}

type Fields = Readonly<Record<string, unknown>>

/**
 * Parses the JSON of the HTTP API, in which a value may also be text. Throws `invalid_argument` for
 * another shape. The registry validates the compares and operations.
 */
function parseTxn(text: string): Txn {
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
