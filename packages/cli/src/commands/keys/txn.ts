/**
 * `rollcall txn`: runs one transaction on keys.
 *
 * @module
 */

import type { Command } from 'commander'
import type { TxnAnswer, TxnOperation, TxnResult } from '@rollcall/client'
import { decodeText, LIMITS } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { readInput } from '../../io/input-file.ts'
import { warnOfHeldKeys, type KeyWrite } from './held-keys.ts'
import { noteOfLostValues } from './lost-values.ts'
import { parseTxn } from './txn-input.ts'
import { base64Of, valueText } from './value-text.ts'

interface Flags extends ClientFlags {
  readonly file?: string
}

const HELP = `
The transaction is JSON, from standard input unless --file names one:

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
    await using connection = await connect(flags, context)
    const operations = [...(txn.then ?? []), ...(txn.otherwise ?? [])]
    await warnOfHeldKeys(connection.client, operations.flatMap(writeOf), context)
    const noteOf = (branch: readonly TxnOperation[] = []) =>
      noteOfLostValues(connection, branch.flatMap(writeOf), context)
    const [ifDone, ifNot] = [await noteOf(txn.then), await noteOf(txn.otherwise)]
    const answer = await connection.client.txn(txn)
    connection.print({ ...answer, results: answer.results.map(wireOf) }, () => answerLines(answer))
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
