/**
 * `rollcall kv`: keys and values.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { ListedKey } from '@rollcall/client'
import {
  byteText,
  countText,
  invalidArgument,
  isRegistryError,
  keyFormatOf,
  LIMITS,
  NACOS_PREFIX,
  nacosNameWarning,
  present,
  RegistryError,
  signerText,
} from '@rollcall/protocol'
import { keyWarnings, planKeys, writeKeys } from '@rollcall/inventory/keys'
import { openCall, setRead, type Call, type Read } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered, keyNotFound } from '../../errors.ts'
import { readInput } from '../../io/input-file.ts'
import { jsonLine, tableLines, timeText, withUsed } from '../../io/output.ts'
import { ifRevisionOption, leaseId } from '../../options/numbers.ts'
import { heldKey, heldSentence, warnOfHeldKeys, type KeyWrite } from './held-keys.ts'
import { addKvCopy } from './kv-copy.ts'
import { addKvDiff } from './kv-diff.ts'
import { addKvExport } from './kv-export.ts'
import { addKvHistory } from './kv-history.ts'
import { addKvImport } from './kv-import.ts'
import { addKvSearch } from './kv-search.ts'
import { addKvSyntax } from './kv-syntax.ts'
import { addKvWatch } from './kv-watch.ts'
import { addKvWatchers } from './kv-watchers.ts'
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

interface ListFlags {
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
    .description(
      'print the value of a key, byte for byte; in a terminal, control characters are escaped',
    )
    .argument('<key>')
  setRead(command, context, async ({ client, freshness, json }: Read, key: string) => {
    const entry = await client.kv.get(key, freshness)
    if (!entry) throw keyNotFound(key)
    const held = entry.session && (await ifAnswered(heldKey(client, key)))
    if (json) context.io.out(jsonLine(withBase64({ ...entry, ...held })))
    else {
      if (held) context.io.err(heldSentence(held))
      await printValue(entry.value, context.io)
    }
  })
}

function addPut(kv: Command, context: CommandContext): void {
  const command = kv
    .command('put')
    .description('set a key')
    .argument('<key>')
    .argument('[value]', 'text; default: the bytes of standard input')
    .addOption(ifRevisionOption('the key has this revision; 0: only if it does not exist'))
    .option('--lease <ID>', 'delete the key when this lease expires or is revoked', leaseId)
  withClientOptions(command).action(
    async (key: string, text: string | undefined, flags: PutFlags) => {
      const value = text ?? (await readInput(undefined, LIMITS.kvValueMaxBytes, context)).bytes
      await using call = await openCall(flags, context)
      const { ifRevision, lease } = flags
      const note = await beforeWrite(call, { key, does: 'put' })
      const answer = await call.client.kv.put(key, value, present({ ifRevision, lease }))
      const done = answer.created ? 'Created' : 'Changed'
      call.print(answer, `${done} ${key} at revision ${answer.modRevision}.`)
      note()
      for (const warning of keyWarnings([{ key, value }])) call.warn(warning)
      await warnOfNacosName(call, key)
    },
  )
}

async function warnOfNacosName({ client, warn }: Call, key: string): Promise<void> {
  if (!key.startsWith(NACOS_PREFIX)) return
  const identity = await ifAnswered(client.whoami())
  const warning = nacosNameWarning(key, { env: identity?.env })
  if (warning !== undefined) warn(warning)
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
    const isWrong =
      prefix === undefined ? key === undefined || flags.inParts : (key ?? ifRevision) !== undefined
    if (isWrong) {
      throw invalidArgument(
        'Name one key without --in-parts, or use --prefix without a key and without --if-revision.',
      )
    }
    await using call = await openCall(flags, context)
    if (prefix !== undefined) await deletePrefix(call, prefix)
    if (key !== undefined) await deleteKey(call, key)
  })
}

async function deleteKey(call: Call<DeleteFlags>, key: string): Promise<void> {
  const { ifRevision } = call.flags
  const note = await beforeWrite(call, { key, does: 'delete' })
  const { deleted, revision } = await call.client.kv.delete(key, present({ ifRevision }))
  if (!deleted) throw keyNotFound(key)
  call.print({ deleted: 1, revision }, `Deleted ${key}.`)
  note()
}

async function deletePrefix(call: Call<DeleteFlags>, prefix: string): Promise<void> {
  const note = await beforeWrite(call, { key: prefix, does: 'deletePrefix' })
  const answer = await call.client.kv.deletePrefix(prefix).catch((error: unknown) => {
    const isTooMany = isRegistryError(error) && error.details?.['what'] === PREFIX_LIMIT
    if (!isTooMany) throw error
    if (call.flags.inParts) return deleteInParts(call.client, prefix)
    const message = `Too many keys start with "${prefix}" for one write; add --in-parts to delete them in several.`
    throw new RegistryError(error.code, message, present({ details: error.details }))
  })
  call.print(answer, `Deleted ${countText(answer.deleted, 'key')}.`)
  note()
}

/**
 * Deletes the keys with a prefix in several writes. It lists the keys only once, so keys that are
 * added meanwhile remain.
 */
async function deleteInParts(
  client: Call['client'],
  prefix: string,
): Promise<{ readonly deleted: number; readonly revision: number | undefined }> {
  const plan = await planKeys(client, { kind: 'delete', prefix, isUnguarded: true })
  return { deleted: plan.writes.length, revision: (await writeKeys(client, plan)).revision }
}

/**
 * Warns if a session holds a key that the write affects. Returns a function to call after the
 * write, which warns if a value without a history was lost.
 */
async function beforeWrite(call: Call, write: KeyWrite): Promise<() => void> {
  await warnOfHeldKeys(call, [write])
  return await noteOfLostValues(call, [write])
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
  setRead(command, context, async ({ client, flags, freshness, json }: Read<ListFlags>) => {
    const { prefix, long, keysOnly = long } = flags
    const query = { ...freshness, ...present({ prefix, keysOnly, details: long }) }
    const found = client.kv.every(query)
    const { out } = context.io
    if (json) {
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
