/**
 * `rollcall resource import`: adds, updates, places and removes resources as a file describes them.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import type { Format, ImportPlan, ImportProgress, ImportResult } from '@rollcall/inventory'
import { countText, invalidArgument, present } from '@rollcall/protocol'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { filePath, readInput } from '../../io/input-file.ts'
import { jsonLine } from '../../io/output.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'
import { numberOption } from '../../options/numbers.ts'
import { previewLines, progressTexts, summaryText } from './import-text.ts'

type Columns = Readonly<Record<string, string>>

interface Flags extends ClientFlags {
  readonly ns?: string
  readonly file?: string
  readonly format?: Format
  readonly encoding?: string
  readonly delimiter?: string
  readonly map?: Columns
  readonly update?: true
  readonly key?: string
  readonly place?: true
  readonly createNamespaces?: true
  readonly prune?: true
  readonly pruneMax?: number
  readonly replace?: true
  readonly dryRun?: true
}

/** The command reads the whole input into memory. */
const INPUT_MAX_BYTES = 256 * 1_024 * 1_024
/** Listed here, because the package with the parsers is loaded only when the command runs. */
const FORMATS = ['csv', 'tsv', 'json', 'jsonl', 'yaml'] satisfies Format[]

const HELP = `
Reads standard input unless --file names a file. Each row or object is a resource: "id" and "ns"
are its id and namespace, and all other columns its properties. The output of "resource export" and
"resource list --json" is accepted too.

The whole file is checked before the first write. Rows that are already stored are skipped, so you
can repeat an import that was interrupted.`

export function addResourceImport(resource: Command, context: CommandContext): void {
  const command = resource
    .command('import')
    .description('add, update and remove resources as a file describes them')
    .argument('<type>')
    .option(
      '--ns <PATH>',
      'the leaf that gets all rows, or a branch to which the import is limited',
    )
    .option('--file <FILE>', 'read this file instead of standard input')
    .addOption(
      new Option(
        '--format <NAME>',
        'the input format; default: detected from the file name and content',
      ).choices(FORMATS),
    )
    .option(
      '--encoding <NAME>',
      'the encoding of a file that is not Unicode, such as gbk or windows-1252',
    )
    .option('--delimiter <CHARACTER>', 'the character between CSV cells (default: detected)')
    .option('--map <COLUMN=PROPERTY>', 'rename a column; COLUMN= drops it (repeatable)', withColumn)
    .option('--update', 'update existing resources; only the columns in the file change')
    .option(
      '--key <PROPERTY>',
      'the property that matches a row to a stored resource (default: the id, then the primary key)',
    )
    .option(
      '--place',
      'put machines into the leaves whose hostname pattern matches, else into pool',
    )
    .option('--create-namespaces', 'create the missing namespaces that the rows or --ns name')
    .option(
      '--prune',
      'remove the resources that are not in the file, from --ns or from the namespaces in the file',
    )
    .addOption(
      numberOption(
        '--prune-max <COUNT>',
        'the maximum number of resources that --prune may remove (default: 10, or a tenth if that is more)',
      ),
    )
    .option('--replace', 'replace all resources of this type in --ns, in one transaction')
    .option('--dry-run', 'check the file and show the changes, but write nothing')
    .addHelpText('after', HELP)
  withClientOptions(command).action((type: string, flags: Flags) => runImport(type, flags, context))
}

async function runImport(type: string, flags: Flags, context: CommandContext): Promise<void> {
  const inventory = await import('@rollcall/inventory')
  const { format, encoding, delimiter, map: columns } = flags
  const file = filePath(flags.file)
  const { key, update, place, prune, pruneMax, replace, createNamespaces } = flags
  const ns = flags.ns === undefined ? undefined : pathOf(flags.ns)
  const options = { type, ns, key, update, place, prune, pruneMax, replace, createNamespaces }
  inventory.checkImportOptions(options)
  const { bytes, name } = await readInput(file, INPUT_MAX_BYTES, context)
  await using call = await openCall(flags, context)
  const { client } = call
  const known = await inventory.knownProperties(client, type)
  const rows = inventory.readRows(bytes, {
    name,
    known: key === undefined ? known : [key, ...known],
    ...present({ fileName: file, format, encoding, delimiter, columns }),
  })
  const plan = await inventory.planImport(client, {
    ...options,
    rows,
    onProgress: progressPrinter(call),
  })
  for (const note of plan.notes) context.warn(note)
  if (flags.dryRun !== true) {
    await write(plan, call)
    return
  }
  const refusal = inventory.refusalOf(plan.problems)
  const { adds, updates, moves, removals, unchanged, incomplete, problems } = plan
  const preview = { adds, updates, moves, removals, unchanged, problems, ...newNamespaces(plan) }
  call.print({ ...preview, ...(incomplete.length > 0 && { incomplete }) }, () => previewLines(plan))
  if (refusal) throw refusal
}

async function write(plan: ImportPlan, call: Call): Promise<void> {
  const { applyImport } = await import('@rollcall/inventory')
  const print = progressPrinter(call)
  let written: ImportProgress | undefined
  const onProgress = (progress: ImportProgress): void => {
    if (progress.phase === 'writing') written = progress
    print(progress)
  }
  try {
    printResult(plan, await applyImport(call.client, plan, { onProgress }), call)
  } catch (error) {
    if (written) {
      const { done, total } = written
      const part =
        total === plan.adds.length
          ? `Added ${countText(done, 'resource')}`
          : `Made ${done} of ${total} writes`
      call.warn(`${part} before this failed. Repeat the command to continue.`)
    }
    throw error
  }
}

function printResult(plan: ImportPlan, { ids, revision }: ImportResult, { print }: Call): void {
  const { type, adds, updates, moves, removals, unchanged, work } = plan
  if (work.replaces !== undefined) {
    const sentence = `${pathText(work.replaces)} has ${countText(ids.length, 'resource')} of type ${type} at revision ${revision}.`
    return print({ ids, revision, ...newNamespaces(plan) }, sentence)
  }
  const counts = {
    added: adds.length,
    updated: updates.length,
    moved: moves.length,
    removed: removals.length,
    unchanged,
  }
  print(
    { ids, ...present({ revision }), ...counts, ...newNamespaces(plan) },
    summaryText(plan, 'done'),
  )
}

function newNamespaces({ namespaces }: ImportPlan): Partial<Pick<ImportPlan, 'namespaces'>> {
  return namespaces.length > 0 ? { namespaces } : {}
}

function progressPrinter({ io, json }: Call): (progress: ImportProgress) => void {
  const textOf = progressTexts()
  return (progress) => {
    const message = textOf(progress)
    if (message === undefined) return
    io.err(json ? jsonLine({ level: 'info', message, ...progress }) : message)
  }
}

/** Parses one `--map`. Splits at the last `=`, because a column name may contain `=`. */
function withColumn(text: string, before: Columns = {}): Columns {
  const at = text.lastIndexOf('=')
  if (at < 1) throw invalidArgument(`--map must be COLUMN=PROPERTY, not "${text}".`)
  const column = text.slice(0, at)
  if (Object.hasOwn(before, column)) throw invalidArgument(`--map names "${column}" twice.`)
  return { ...before, [column]: text.slice(at + 1) }
}
