/**
 * `rollcall kv import`: sets the keys of a file of `consul kv export`, or of an export of Nacos.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ListedKey, TxnOperation } from '@rollcall/client'
import { countText, invalidArgument, present } from '@rollcall/protocol'
import { batchesOf } from '@rollcall/runtime'
import {
  connect,
  withClientOptions,
  type ClientFlags,
  type Connection,
} from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { isRegistryError } from '../../errors.ts'
import { filePath, readInput, type Input } from '../../io/input-file.ts'
import type { NacosExport } from '../../nacos-export/index.ts'
import { warnOfHeldKeys } from './held-keys.ts'
import { commonFolder, demandNoProblems, parseKeyFile, type FileKey } from './key-file.ts'
import { noteOfLostValues } from './lost-values.ts'

interface Flags extends ClientFlags {
  readonly file?: string
  readonly prefix?: string
  readonly namespace?: string
  readonly dryRun?: true
}

interface Write extends FileKey {
  readonly isNew: boolean
}

type Client = Connection['client']
type Batch = readonly [Write, ...Write[]]

/** The command reads the whole input into memory. */
const INPUT_MAX_BYTES = 256 * 1_024 * 1_024
/** Well below the limits of a transaction, which also has to hold the history of its keys. */
const BATCH_LIMITS = { itemsMax: 500, maxBytes: 256 * 1_024 }

const HELP = `
The input is what "kv export" or "consul kv export" writes. Values are base64:

  [{"key": "config/web/limit", "flags": 0, "value": "MTAw"}]

It may also be the zip archive that Nacos exports. Its configurations become the keys
nacos/NAMESPACE/GROUP/DATA_ID.

The whole file is checked first. Only keys that differ are written, and none is deleted, so you can
repeat the command. A key keeps its flags if its entry has no "flags".`

export function addKvImport(kv: Command, context: CommandContext): void {
  const command = kv
    .command('import')
    .description('set the keys of a file from "kv export", "consul kv export" or Nacos')
    .option('--file <FILE>', 'read this file instead of standard input')
    .option('--prefix <PREFIX>', 'put all keys into this folder')
    .option('--namespace <ID>', 'the namespace of an export of Nacos (default: public)')
    .option('--dry-run', 'list the keys that would be written, and write nothing')
    .addHelpText('after', HELP)
  withClientOptions(command).action((flags: Flags) => runImport(flags, context))
}

async function runImport(flags: Flags, context: CommandContext): Promise<void> {
  const { file, dryRun = false } = flags
  const input = await readInput(filePath(file), INPUT_MAX_BYTES, context)
  const { bytes, name } = input
  await using connection = await connect(flags, context)
  const archive = isZip(bytes) ? await readArchive(input, flags, connection.client) : undefined
  const keys = archive?.keys ?? readKeyFile(input, flags)
  for (const warning of archive?.warnings ?? []) context.warn(warning)
  const writes = await differences(connection.client, keys, name)
  const puts = writes.flatMap(({ key, isNew }) => (isNew ? [] : { key, does: 'put' as const }))
  await warnOfHeldKeys(connection.client, puts, context)
  const note = await noteOfLostValues(connection, dryRun ? [] : puts, context)
  const batches = batchesOf(
    writes,
    BATCH_LIMITS,
    ({ key, value }) => Buffer.byteLength(key) + value.length,
  )
  if (dryRun || batches.length > 1)
    for (const batch of batches) await rehearse(connection.client, batch).catch(withOldNode)
  const revision = dryRun
    ? undefined
    : await writeAll(connection.client, batches, context).catch(withOldNode)
  const created = writes.filter(({ isNew }) => isNew).map(({ key }) => key)
  const changed = writes.filter(({ isNew }) => !isNew).map(({ key }) => key)
  const unchanged = keys.length - writes.length
  const listed = dryRun ? writes : []
  const [create, change] = dryRun ? ['Would create', 'change'] : ['Created', 'changed']
  const more = present({ skipped: archive?.skipped, revision })
  connection.print({ created, changed, unchanged, ...more }, () => [
    ...listed.map(({ key, isNew }) => `${isNew ? 'create' : 'change'} ${JSON.stringify(key)}`),
    `${create} ${countText(created.length, 'key')} and ${change} ${changed.length}; ${unchanged} unchanged.`,
  ])
  note()
}

function isZip(bytes: Uint8Array): boolean {
  return String.fromCharCode(...bytes.subarray(0, 2)) === 'PK'
}

function readKeyFile({ bytes, name }: Input, { prefix = '', namespace }: Flags): FileKey[] {
  if (namespace !== undefined) {
    throw invalidArgument(`${name} is no zip archive, and --namespace is for an export of Nacos.`)
  }
  return parseKeyFile(bytes, name, prefix === '' || prefix.endsWith('/') ? prefix : `${prefix}/`)
}

async function readArchive(
  { bytes, name }: Input,
  { prefix, namespace = '' }: Flags,
  client: Client,
): Promise<NacosExport> {
  if (prefix !== undefined) {
    throw invalidArgument("Nacos' clients would not find keys below --prefix. Use --namespace.")
  }
  const { env = '' } = namespace === '' ? {} : await client.whoami()
  const { readNacosExport } = await import('../../nacos-export/index.ts')
  return readNacosExport(bytes, { name, namespace, env })
}

async function differences(
  client: Client,
  keys: readonly FileKey[],
  name: string,
): Promise<Write[]> {
  if (keys.length === 0) return []
  const inFile = new Map(keys.map((one) => [one.key, one]))
  const writes = new Map(keys.map((one): [string, Write] => [one.key, writeOf(one)]))
  const problems: string[] = []
  const query = { prefix: commonFolder(keys), consistency: 'linearizable' } as const
  for await (const stored of client.kv.every(query)) {
    const { key, value = new Uint8Array(), lease } = stored
    const wanted = inFile.get(key)
    if (wanted === undefined) continue
    const write = writeOf(wanted, stored)
    // A put would take the key from the process that holds the lease.
    if (lease !== undefined) {
      problems.push(
        `The key ${JSON.stringify(key)} belongs to the lease ${lease}. Delete the key, or remove it from the file.`,
      )
    } else if (write.flags === undefined && Buffer.compare(value, write.value) === 0)
      writes.delete(key)
    else writes.set(key, write)
  }
  demandNoProblems(name, problems)
  return [...writes.values()]
}

/** Has flags only if they change, since nodes of 0.2.0 refuse them. */
function writeOf({ key, value, flags }: FileKey, stored?: ListedKey): Write {
  const isSame = flags === (stored?.flags ?? '0')
  return { key, value, flags: isSame ? undefined : flags, isNew: stored === undefined }
}

/**
 * Checks the rights for a batch without writing it. The two compares cannot both hold, and a node also
 * checks the rights for a branch that does not run.
 */
async function rehearse(client: Client, batch: Batch): Promise<void> {
  const [{ key }] = batch
  const compares = [true, false].map((exists) => ({ key, exists }))
  await client.txn({
    compares,
    then: batch.map((write) => putOf({ ...write, value: new Uint8Array() })),
  })
}

function withOldNode(error: unknown): never {
  if (!isRegistryError(error) || !error.message.includes('unknown field "flags"')) throw error
  throw invalidArgument(
    'This node runs a release that cannot store flags. Upgrade it, or name a newer node in --server.',
  )
}

function putOf({ key, value, flags }: Write): TxnOperation {
  return { put: { key, value, ...present({ flags }) } }
}

async function writeAll(
  client: Client,
  batches: readonly Batch[],
  context: CommandContext,
): Promise<number | undefined> {
  let revision: number | undefined
  let written = 0
  for (const batch of batches) {
    try {
      revision = (await client.txn({ then: batch.map(putOf) })).revision
    } catch (error) {
      if (written > 0) {
        context.warn(
          `Wrote ${countText(written, 'key')} before this failed. Repeat the command to continue.`,
        )
      }
      throw error
    }
    written += batch.length
  }
  return revision
}
