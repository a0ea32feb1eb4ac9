/**
 * `rollcall resource history`, `undo` and `purge`: the changes of resources.
 *
 * @module
 */

import type { Command } from 'commander'
import type { UndoPlan } from '@rollcall/inventory'
import {
  countText,
  invalidArgument,
  present,
  reachText,
  RegistryError,
  type HistoryReach,
  type ResourceChange,
} from '@rollcall/protocol'
import { setAction, setRead, type Call, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { plainCell, timeText } from '../../io/output.ts'
import { pathOf } from '../../options/namespace-path.ts'
import { numberOption } from '../../options/numbers.ts'
import { changeLines, conflictLine, editLine, namespaceLine } from './history-text.ts'

interface HistoryFlags {
  readonly ns?: string
  readonly limit?: number
  readonly change?: string
}

const DEFAULT_LIMIT = 20
/** A node reads the values of each change from its engine, so pages are short. */
const PAGE_SIZE = 100
const PREVIEWED_EDITS = 20

const UNDO_HELP = `
Without --yes, the command only shows what it would do. Resources return with their ids, into their
namespaces, and a deleted namespace returns too. A value that somebody has changed since stays, and is
listed as a conflict; the exit code is then 1. The undo is a change too, which you can undo.`

export function addResourceHistory(resource: Command, context: CommandContext): void {
  const history = resource
    .command('history')
    .description('show who has changed resources, with the old and new values, newest first')
    .argument('[type]', 'default: all types')
    .argument('[name]', 'a primary key, such as a hostname, or an id; it may be deleted')
    .option('--ns <PATH>', 'only this namespace and its descendants')
    .addOption(numberOption('--limit <N>', `number of changes (default: ${DEFAULT_LIMIT})`))
    .option('--change <ID>', 'show all edits of one change, instead of the first 10 of each')
  setRead(history, context, showHistory)

  const undo = resource
    .command('undo')
    .description('reverse a change that "resource history" lists')
    .argument('<change>')
    .option('--yes', 'write the changes')
    .addHelpText('after', UNDO_HELP)
  setAction(undo, context, runUndo)

  const purge = resource
    .command('purge')
    .description('delete the values of a change from the history, such as a secret')
    .argument('<change>')
  setAction(purge, context, async ({ client, print }: Call, change: string) => {
    await client.resources.purge(change)
    print({ purged: change }, `Deleted the edits of the change ${change} from the history.`)
  })
}

async function showHistory(read: Read<HistoryFlags>, type?: string, name?: string): Promise<void> {
  const { client, flags, freshness, print, warn } = read
  const { ns, limit = DEFAULT_LIMIT, change: id } = flags
  if (id !== undefined) {
    if (type !== undefined || ns !== undefined)
      throw invalidArgument('--change shows a whole change; omit the type, the name and --ns.')
    const { readChange } = await import('@rollcall/inventory')
    const change = await readChange(client, id)
    return print({ changes: [change] }, () => changeLines(change))
  }
  const query = { ...present({ type, name, ns: ns && pathOf(ns) }), ...freshness }
  const changes: ResourceChange[] = []
  let reach: HistoryReach | undefined
  let cursor: string | null | undefined
  while (cursor !== null && changes.length < limit) {
    const size = Math.min(PAGE_SIZE, limit - changes.length)
    const page = await client.resources.history({ ...query, limit: size, ...present({ cursor }) })
    if (!page.isRecording)
      warn('The history is turned off, since limits.resourceHistoryMaxBytes is 0.')
    changes.push(...page.changes)
    cursor = page.next
    reach = page.reach
  }
  const hint = type !== undefined && name === undefined ? ` of the type "${type}"` : ''
  print({ changes, ...present({ reach }) }, () => [
    ...(changes.length > 0 ? changes.flatMap(changeLines) : [`No recorded changes${hint}.`]),
    plainCell(reachText(reach, timeText)),
  ])
  if (cursor !== null) warn('The history may have older changes; raise --limit to see them.')
}

async function runUndo(call: Call<{ readonly yes?: true }>, id: string): Promise<void> {
  const { planUndo, applyUndo, purgeNote } = await import('@rollcall/inventory')
  const planned = await planUndo(call.client, id)
  for (const note of planned.notes) call.warn(note)
  const isDone = call.flags.yes === true
  const applied = isDone ? await applyUndo(call.client, planned) : undefined
  const plan = applied ?? planned
  const { namespaces, edits, conflicts } = plan
  const change = edits.length > 0 ? applied?.undo : undefined
  const result = { ...present({ change }), ...(namespaces.length > 0 && { namespaces }) }
  call.print({ ...result, edits, conflicts }, () => undoLines(plan, { isDone, change }))
  const purge = purgeNote(plan.change, change)
  if (purge !== undefined) call.warn(purge)
  if (isDone && conflicts.length > 0) {
    const message = `${countText(conflicts.length, 'edit')} could not be undone; see the conflicts.`
    throw new RegistryError('revision_conflict', message)
  }
}

function undoLines(
  { namespaces, edits, conflicts }: UndoPlan,
  { isDone, change }: { readonly isDone: boolean; readonly change: string | undefined },
): string[] {
  const tense = isDone ? 'done' : 'planned'
  const nothing = conflicts.length > 0 ? 'Nothing can be undone.' : 'There is nothing to undo.'
  const more = edits.length - PREVIEWED_EDITS
  const count = countText(namespaces.length + edits.length, 'edit')
  const made = change === undefined ? `Made ${count}.` : `Made ${count}, as the change ${change}.`
  const result = isDone ? made : `Would make ${count}; repeat with --yes.`
  return [
    ...namespaces.map((namespace) => namespaceLine(namespace, tense)),
    ...edits.slice(0, PREVIEWED_EDITS).map((edit) => editLine(edit, tense)),
    ...(more > 0 ? [`${more} more; --json lists all`] : []),
    ...conflicts.map(conflictLine),
    namespaces.length + edits.length > 0 ? result : nothing,
  ]
}
