/**
 * `rollcall kv import`: sets the keys of a file of `consul kv export`, or of an export of Nacos.
 *
 * @module
 */

import type { Command } from 'commander'
import { isZip, parseKeyFile, planKeys } from '@rollcall/inventory/keys'
import { countText, invalidArgument, present } from '@rollcall/protocol'
import type { NacosExport } from '@rollcall/inventory/nacos-export'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { readInput, type Input } from '../../io/input-file.ts'
import { carryOut, outcomeOf } from './kv-copy.ts'

interface Flags extends ClientFlags {
  readonly file?: string
  readonly prefix?: string
  readonly stripPrefix?: string
  readonly namespace?: string
  readonly dryRun?: true
}

/** The command reads the whole input into memory. */
const INPUT_MAX_BYTES = 256 * 1_024 * 1_024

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
    .description('import keys from a file written by "kv export", "consul kv export" or Nacos')
    .option('--file <FILE>', 'read this file instead of standard input')
    .option('--prefix <PREFIX>', 'put all keys into this folder')
    .option(
      '--strip-prefix <PREFIX>',
      'import only the keys in this folder, and remove the folder from their names',
    )
    .option(
      '--namespace <ID>',
      'the namespace for the configurations of a Nacos export (default: public)',
    )
    .option('--dry-run', 'list the keys that would be written, and write nothing')
    .addHelpText('after', HELP)
  withClientOptions(command).action(async (flags: Flags) => {
    const input = await readInput(flags.file, INPUT_MAX_BYTES, context)
    await using call = await openCall(flags, context)
    const { client } = call
    const archive = isZip(input.bytes) ? await readArchive(input, flags, client) : undefined
    const { keys, warnings } = archive ?? readKeyFile(input, flags)
    for (const warning of warnings) context.warn(warning)
    // Several replicas may import the same file at once, and none of them must fail.
    const plan = await planKeys(client, { kind: 'import', keys, isUnguarded: true })
    await carryOut(plan, call, ({ revision }) => {
      const outcome = outcomeOf(plan)
      const { created, changed, unchanged } = outcome
      const [create, change] = flags.dryRun ? ['Would create', 'change'] : ['Created', 'changed']
      return [
        { ...outcome, ...present({ skipped: archive?.skipped, revision }) },
        `${create} ${countText(created.length, 'key')} and ${change} ${changed.length}; ${unchanged} unchanged.`,
      ]
    })
  })
}

function readKeyFile(
  { bytes, name }: Input,
  { prefix = '', stripPrefix = '', namespace }: Flags,
): ReturnType<typeof parseKeyFile> {
  // An SQL dump is often given with --namespace, and the error about the dump is the more useful.
  const file = parseKeyFile(bytes, name, { from: stripPrefix, to: prefix })
  if (namespace !== undefined) {
    throw invalidArgument(
      `${name} is not a zip archive, and --namespace applies only to a Nacos export.`,
    )
  }
  return file
}

async function readArchive(
  { bytes, name }: Input,
  { prefix, stripPrefix, namespace = '' }: Flags,
  client: Call['client'],
): Promise<NacosExport> {
  if (prefix !== undefined) {
    throw invalidArgument('Nacos clients would not find keys below --prefix. Use --namespace.')
  }
  if (stripPrefix !== undefined) {
    throw invalidArgument('A Nacos export has no prefix to strip. Use --namespace.')
  }
  const { env = '' } = namespace === '' ? {} : await client.whoami()
  const { readNacosExport } = await import('@rollcall/inventory/nacos-export')
  return readNacosExport(bytes, { name, namespace, env })
}
