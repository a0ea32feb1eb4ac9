/**
 * `rollcall resource import`: adds, updates, places and removes resources as a file describes them.
 *
 * @module
 */

import { statSync } from 'node:fs'
import { Option, type Command } from 'commander'
import type {
  Format,
  ImportPlan,
  ImportProgress,
  ImportResult,
  PartialPlan,
} from '@rollcall/inventory'
import { countText, invalidArgument, present } from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'
import { openCall, type Call } from '../../action.ts'
import { withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { filePath, readInput } from '../../io/input-file.ts'
import { outputPath, writeOutput } from '../../io/output-file.ts'
import { jsonLine } from '../../io/output.ts'
import { isSameFile } from '../../io/whole-file.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'
import { numberOption } from '../../options/numbers.ts'
import { previewLines, progressTexts, summaryText } from './import-text.ts'

type Columns = Readonly<Record<string, string>>

interface Rejections {
  /** The number of rejected rows. Only with `--rejects`. */
  readonly rejected?: number
}

interface Flags extends ClientFlags {
  readonly ns?: string
  readonly file?: string
  readonly format?: Format
  readonly encoding?: string
  readonly delimiter?: string
  readonly sheet?: string
  readonly map?: Columns
  readonly rejects?: string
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

const OFFER = 'To import the valid rows and save the others with their reasons, add --rejects FILE.'

const HELP = `
Reads standard input unless --file names a file. Each row or object is a resource: "id" and "ns"
are its id and namespace, and all other columns its properties. An .xlsx workbook and the output of
"resource export", "resource list --json" and "ansible-inventory --list" are accepted too.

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
    .option('--sheet <NAME>', 'the sheet of an .xlsx workbook that has several')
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
    .option(
      '--rejects <FILE>',
      'import the valid rows, and save the others with their reasons to this CSV file',
    )
    .option('--dry-run', 'check the file and show the changes, but write nothing')
    .addHelpText('after', HELP)
  withClientOptions(command).action((type: string, flags: Flags) => runImport(type, flags, context))
}

async function runImport(type: string, flags: Flags, context: CommandContext): Promise<void> {
  const inventory = await import('@rollcall/inventory')
  const { format, encoding, delimiter, sheet, map: columns } = flags
  const file = filePath(flags.file)
  const { key, update, place, prune, pruneMax, replace, createNamespaces } = flags
  const ns = flags.ns === undefined ? undefined : pathOf(flags.ns)
  const options = { type, ns, key, update, place, prune, pruneMax, replace, createNamespaces }
  inventory.checkImportOptions(options)
  if (flags.rejects !== undefined) {
    inventory.checkPartialOptions(options)
    checkRejectsPath(flags.rejects, file)
  }
  const { bytes, name } = await readInput(file, INPUT_MAX_BYTES, context)
  const opened = await inventory.openFile(bytes, name)
  await using call = await openCall(flags, context)
  const { client } = call
  const known = await inventory.knownProperties(client, type)
  const spelling = spellingOfKey(key, known)
  const rows = inventory.readRows(opened, {
    name,
    known: spelling.known,
    ...present({ fileName: file, format, encoding, delimiter, sheet, columns }),
  })
  // A mapped column keeps its spelling, and so does one that stands beside the other spelling.
  const column = key !== undefined && rows.columns.includes(key) ? key : spelling.key
  const request = { ...options, key: column, rows, onProgress: progressPrinter(call) }
  const plan =
    flags.rejects === undefined
      ? { ...(await inventory.planImport(client, request)), rejected: [] }
      : await inventory.planValidRows(client, request)
  for (const note of plan.notes) context.warn(note)
  const { problems, rejected } = plan
  const mayOffer = flags.rejects === undefined && inventory.hasValidRows(request, problems)
  const refusal = inventory.refusalOf(problems, undefined, mayOffer ? OFFER : undefined)
  if (flags.dryRun === true) printPreview(plan, call)
  if (refusal) throw refusal
  const count = inventory.rejectedCount(rejected)
  if (flags.dryRun === true) {
    if (count > 0) context.warn(`Would reject ${countText(count, 'row')}.`)
    return
  }
  if (flags.rejects !== undefined) {
    // The file is saved first, so that no row is skipped without a record.
    await writeOutput([inventory.writeRejected(rows, rejected)], flags.rejects, call.io)
    if (count > 0)
      context.warn(`Rejected ${countText(count, 'row')}; ${flags.rejects} has the reasons.`)
  }
  await write(plan, call, flags.rejects === undefined ? {} : { rejected: count })
}

/**
 * Gives the key the spelling that the type has for it, and makes it the only known one. So `--key SN`
 * finds a stored `sn`, and `--key IP` reads a column `ip` if the machines have `IP`.
 */
function spellingOfKey(
  typed: string | undefined,
  known: readonly string[],
): { readonly key: string | undefined; readonly known: readonly string[] } {
  if (typed === undefined) return { key: typed, known }
  // The id of a resource has nothing to do with a property `ID`.
  if (typed === 'id') return { key: typed, known: [typed, ...known] }
  const isSame = (name: string): boolean => name.toLowerCase() === typed.toLowerCase()
  const key = known.includes(typed) ? typed : (known.find(isSame) ?? typed)
  return { key, known: [key, ...known.filter((name) => !isSame(name))] }
}

function checkRejectsPath(rejects: string, input: string | undefined): void {
  if (rejects === '' || outputPath(rejects) === undefined)
    throw invalidArgument('--rejects needs the name of a file, such as rejected.csv.')
  if (input !== undefined && tryOr(false, () => isSameFile(statSync(rejects), statSync(input))))
    throw invalidArgument(
      '--rejects would overwrite the file that is imported. Choose another name.',
    )
}

function printPreview(plan: PartialPlan, { print }: Call): void {
  const { adds, updates, moves, removals, unchanged, incomplete, problems, rejected } = plan
  const preview = { adds, updates, moves, removals, unchanged, problems, ...newNamespaces(plan) }
  const rare = {
    ...(incomplete.length > 0 && { incomplete }),
    ...(rejected.length > 0 && { rejected }),
  }
  print({ ...preview, ...rare }, () => previewLines(plan))
}

async function write(plan: ImportPlan, call: Call, extra: Rejections): Promise<void> {
  const { applyImport } = await import('@rollcall/inventory')
  const print = progressPrinter(call)
  let written: ImportProgress | undefined
  const onProgress = (progress: ImportProgress): void => {
    if (progress.phase === 'writing') written = progress
    print(progress)
  }
  try {
    printResult(plan, { ...(await applyImport(call.client, plan, { onProgress })), ...extra }, call)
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

function printResult(
  plan: ImportPlan,
  { ids, revision, rejected }: ImportResult & Rejections,
  { print }: Call,
): void {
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
    { ids, ...present({ revision }), ...counts, ...present({ rejected }), ...newNamespaces(plan) },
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
