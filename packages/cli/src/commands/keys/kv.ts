/**
 * `rollcall kv`: keys and values.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { ListedKey } from '@rollcall/client'
import { countText, invalidArgument, keyFormatOf, LIMITS, present } from '@rollcall/protocol'
import { RegistryError, signerText } from '@rollcall/protocol'
import { planKeys, writeKeys } from '@rollcall/inventory/keys'
import {
  connect,
  withClientOptions,
  type ClientFlags,
  type Connection,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered, isRegistryError } from '../../errors.ts'
import { byteText, jsonLine, tableLines, timeText, withUsed } from '../../io/output.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { ifRevisionOption, leaseId } from '../../options/numbers.ts'
import { addKvWatchers } from '../services/consumers.ts'
import { heldKey, heldSentence, warnOfHeldKeys, type KeyWrite } from './held-keys.ts'
import { addKvCopy } from './kv-copy.ts'
import { addKvDiff } from './kv-diff.ts'
import { addKvExport } from './kv-export.ts'
import { addKvHistory } from './kv-history.ts'
import { addKvImport } from './kv-import.ts'
import { addKvSearch } from './kv-search.ts'
import { addKvSyntax } from './kv-syntax.ts'
import { addKvWatch } from './kv-watch.ts'
import { noteOfLostValues } from './lost-values.ts'
import { printValue, withBase64 } from './value-text.ts'

const PREFIX_LIMIT = 'keys by prefix in one commit'

interface PutFlags extends ClientFlags {
  readonly ifRevision?: number
  readonly lease?: number
}

interface DeleteFlags extends ClientFlags {
  readonly ifRevision?: number
  readonly prefix?: string
  readonly inParts?: true
}

interface ListFlags extends ClientFlags, FreshnessFlags {
  readonly prefix?: string
  readonly keysOnly?: true
  readonly long?: true
}

const HEADINGS = ['KEY', 'BYTES', 'REVISION', 'CREATED', 'LEASE']
const LONG_HEADINGS = ['KEY', 'FORMAT', 'SIZE', 'CHANGED', 'BY']

export function addKv(program: Command, context: CommandContext): void {
  const kv = program.command('kv').description('read, write and watch keys')
  addGet(kv, context)
  addPut(kv, context)
  addDelete(kv, context)
  addList(kv, context)
  addKvSearch(kv, context)
  addKvWatch(kv, context)
  addKvWatchers(kv, context)
  addKvHistory(kv, context)
  addKvSyntax(kv, context)
  addKvCopy(kv, context)
  addKvDiff(kv, context)
  addKvExport(kv, context)
  addKvImport(kv, context)
}

function addGet(kv: Command, context: CommandContext): void {
  const command = kv
    .command('get')
    .description('print the value of a key, byte for byte')
    .argument('<key>')
  withClientOptions(withFreshness(command)).action(
    async (key: string, flags: ClientFlags & FreshnessFlags) => {
      await using connection = await connect(flags, context)
      const entry = await connection.client.kv.get(key, freshnessOf(flags))
      if (!entry) throw keyNotFound(key)
      const held = entry.session && (await ifAnswered(heldKey(connection.client, key)))
      if (connection.json) context.io.out(jsonLine(withBase64({ ...entry, ...held })))
      else {
        if (held) context.io.err(heldSentence(held))
        await printValue(entry.value, context.io)
      }
    },
  )
}

function addPut(kv: Command, context: CommandContext): void {
  const command = kv
    .command('put')
    .description('set a key')
    .argument('<key>')
    .argument('[value]', 'text; default: the bytes of standard input')
    .addOption(ifRevisionOption('the key has this revision; 0: only if it does not exist'))
    .option('--lease <ID>', 'delete the key when this lease ends', leaseId)
  withClientOptions(command).action(
    async (key: string, text: string | undefined, flags: PutFlags) => {
      const value = text ?? (await context.readInput(LIMITS.kvValueMaxBytes))
      await using connection = await connect(flags, context)
      const { ifRevision, lease } = flags
      const note = await beforeWrite(connection, { key, does: 'put' }, context)
      const answer = await connection.client.kv.put(key, value, present({ ifRevision, lease }))
      const done = answer.created ? 'Created' : 'Changed'
      connection.print(answer, `${done} ${key} at revision ${answer.modRevision}.`)
      note()
    },
  )
}

function addDelete(kv: Command, context: CommandContext): void {
  const command = kv
    .command('delete')
    .description('delete a key, or all keys with a prefix')
    .argument('[key]')
    .addOption(ifRevisionOption('the key has this revision'))
    .option('--prefix <PREFIX>', 'delete every key that starts with PREFIX, up to 10,000')
    .option('--in-parts', 'with --prefix, delete more than 10,000 keys, in several writes')
  withClientOptions(command).action(async (key: string | undefined, flags: DeleteFlags) => {
    const { prefix, ifRevision } = flags
    if (prefix !== undefined) {
      if (key !== undefined || ifRevision !== undefined) throw wrongDelete()
      await deletePrefix(prefix, flags, context)
    } else if (key === undefined || flags.inParts) throw wrongDelete()
    else await deleteKey(key, flags, context)
  })
}

async function deleteKey(key: string, flags: DeleteFlags, context: CommandContext): Promise<void> {
  await using connection = await connect(flags, context)
  const { ifRevision } = flags
  const note = await beforeWrite(connection, { key, does: 'delete' }, context)
  const { deleted, revision } = await connection.client.kv.delete(key, present({ ifRevision }))
  if (!deleted) throw keyNotFound(key)
  connection.print({ deleted: 1, revision }, `Deleted ${key}.`)
  note()
}

async function deletePrefix(
  prefix: string,
  flags: DeleteFlags,
  context: CommandContext,
): Promise<void> {
  await using connection = await connect(flags, context)
  const note = await beforeWrite(connection, { key: prefix, does: 'deletePrefix' }, context)
  const answer = await connection.client.kv.deletePrefix(prefix).catch((error: unknown) => {
    const isTooMany = isRegistryError(error) && error.details?.['what'] === PREFIX_LIMIT
    if (!isTooMany) throw error
    if (flags.inParts) return deleteInParts(connection.client, prefix)
    const message = `Too many keys start with "${prefix}" for one write; add --in-parts to delete them in several.`
    throw new RegistryError(error.code, message, present({ details: error.details }))
  })
  connection.print(answer, `Deleted ${countText(answer.deleted, 'key')}.`)
  note()
}

/** Lists the keys once, so keys that are added meanwhile remain. */
async function deleteInParts(
  client: Connection['client'],
  prefix: string,
): Promise<{ readonly deleted: number; readonly revision: number | undefined }> {
  const plan = await planKeys(client, { kind: 'delete', prefix, isUnguarded: true })
  return { deleted: plan.writes.length, revision: (await writeKeys(client, plan)).revision }
}

/** Warns of keys that sessions hold. Call the result after the write: it warns of lost values. */
async function beforeWrite(
  connection: Connection,
  write: KeyWrite,
  context: CommandContext,
): Promise<() => void> {
  await warnOfHeldKeys(connection.client, [write], context)
  return await noteOfLostValues(connection, [write], context)
}

function addList(kv: Command, context: CommandContext): void {
  const command = kv
    .command('list')
    .description('list keys in byte order')
    .option('--prefix <PREFIX>', 'only keys that start with PREFIX')
    .option('--keys-only', 'print only the keys, one per line')
    .addOption(
      new Option(
        '--long',
        'show format, size, last change and its author, in place of revisions',
      ).conflicts('keysOnly'),
    )
  withClientOptions(withFreshness(command)).action(async (flags: ListFlags) => {
    await using connection = await connect(flags, context)
    const { prefix, long, keysOnly = long } = flags
    const query = { ...freshnessOf(flags), ...present({ prefix, keysOnly, details: long }) }
    const found = connection.client.kv.every(query)
    const { out } = context.io
    if (connection.json) {
      const entries: object[] = []
      for await (const entry of found) entries.push(withBase64(entry))
      out(jsonLine({ entries }))
    } else if (flags.keysOnly) for await (const { key } of found) out(key)
    else {
      const rows: string[][] = []
      for await (const entry of found) rows.push(long ? longRow(entry) : keyRow(entry))
      const table = long
        ? withUsed(LONG_HEADINGS, [], rows)
        : withUsed(HEADINGS, ['SESSION', 'HOLDER'], rows)
      for (const line of tableLines(...table, context.io)) out(line)
    }
  })
}

function keyRow({ key, value, modRevision, createRevision, lease, session }: ListedKey): string[] {
  return [
    key,
    String(value?.length ?? 0),
    String(modRevision),
    String(createRevision),
    lease === undefined ? '-' : String(lease),
    session?.id ?? '-',
    session?.name || '-',
  ]
}

function longRow({ key, flags, bytes = 0, changed }: ListedKey): string[] {
  const before = changed?.source === 'unknown' ? 'before ' : ''
  const when = changed ? before + timeText(changed.at) : '-'
  const by = changed && signerText(changed)
  return [key, keyFormatOf(key, flags) ?? '-', byteText(bytes), when, by ?? '-']
}

function keyNotFound(key: string): RegistryError {
  return new RegistryError('key_not_found', `There is no key "${key}".`, { details: { key } })
}

function wrongDelete(): RegistryError {
  return invalidArgument(
    'Name one key without --in-parts, or use --prefix without a key and without --if-revision.',
  )
}
