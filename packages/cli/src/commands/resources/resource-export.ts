/**
 * `rollcall resource export`: writes the resources of a type as a file.
 *
 * @module
 */

import { extname } from 'node:path'
import { Option, type Command } from 'commander'
import type { ExportFormat } from '@rollcall/inventory'
import { countText, invalidArgument, type Resource } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { outputPath, writeOutput } from '../../io/output-file.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { pathOf } from '../../options/namespace-path.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly ns: string
  readonly format?: ExportFormat
  readonly file?: string
}

/** Listed here, because other commands should not load the parsers. */
const FORMATS: readonly ExportFormat[] = ['csv', 'tsv', 'json', 'jsonl', 'yaml', 'ansible']

const HELP = `
Each resource is written with its id and namespace, so that "resource import" finds it again. In CSV
and TSV, a value that begins like a formula gets an apostrophe, which the import removes. The format
ansible is a YAML inventory with a group for each namespace; an import of it ignores the groups.`

export function addResourceExport(resource: Command, context: CommandContext): void {
  const format = new Option(
    '--format <FORMAT>',
    'the output format; default: inferred from the extension of --file, otherwise json',
  )
  const command = resource
    .command('export')
    .description('write the resources of a type as CSV, JSON, YAML or an Ansible inventory')
    .argument('<type>', 'such as machine')
    .option('--ns <PATH>', 'only this namespace and its descendants', '/')
    .addOption(format.choices(FORMATS))
    .option(
      '--file <FILE>',
      'write to this file, which is created once the export is complete; default: standard output',
    )
    .addHelpText('after', HELP)
  withClientOptions(withFreshness(command)).action((type: string, flags: Flags) =>
    runExport(type, flags, context),
  )
}

async function runExport(type: string, flags: Flags, context: CommandContext): Promise<void> {
  const { formatOfName, readSettled, writeResources } = await import('@rollcall/inventory')
  const file = outputPath(flags.file)
  const format = flags.format ?? (extname(file ?? '') === '' ? 'json' : formatOfName(file))
  if (format === undefined) {
    throw invalidArgument(
      `The format cannot be inferred from the name "${file}". Use --format with one of ${FORMATS.join(', ')}.`,
    )
  }
  await using connection = await connect(flags, context)
  const { client, json } = connection
  if (json && file === undefined && format !== 'json') {
    context.warn(`--json does not change an export as ${format}, only errors.`)
  }
  const query = { type, ns: pathOf(flags.ns), ...freshnessOf(flags) }
  const resources = await readSettled<Resource>(
    {
      read: async (page) => {
        const { resources: items, next } = await client.resources.list({ ...query, ...page })
        return { items, next }
      },
      versionOf: ({ ns, id, revision }) => `${ns} ${id} ${revision}`,
    },
    context.warn,
  )
  const primaryKey = (await client.types.get(type))?.primaryKey
  await writeOutput([writeResources(resources, { format, primaryKey })], file, context.io)
  if (file === undefined) return
  const count = resources.length
  const counted = countText(count, 'resource')
  connection.print({ file, format, count }, `Saved ${counted} to ${file}.`)
}
