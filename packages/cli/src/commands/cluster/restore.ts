/**
 * `rollcall restore`: replaces the whole catalog, or one subtree, with a backup.
 *
 * @module
 */

import type { Command } from 'commander'
import type { RollcallClient } from '@rollcall/client'
import {
  countText,
  invalidArgument,
  present,
  RegistryError,
  RESTORE_REVERTS,
  restoreEffects,
  restoreWarnings,
  type RestoreStatus,
  type SubtreeChange,
} from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import { AFTER_RESTORE } from '../../command-terms.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered, unlessInterrupted } from '../../errors.ts'
import { openBackupInput } from '../../io/backup-input.ts'
import { jsonLine, tableLines } from '../../io/output.ts'
import { formatDuration } from '../../options/durations.ts'
import { pathOf, pathText } from '../../options/namespace-path.ts'

interface Flags extends ClientFlags {
  readonly ns?: string
  readonly dryRun?: true
  readonly consulServices?: true
  readonly yes?: true
}

/** How often the command polls the progress. */
const ASK_EVERY_MS = 1_000
/** Progress is printed whenever another tenth is complete. */
const STEPS = 10
const HEADINGS = ['ACTION', 'WHAT', 'NAMESPACE', 'NAME', 'DETAIL']

export function addRestore(program: Command, context: CommandContext): void {
  const command = program
    .command('restore')
    .description('replace the whole catalog, or one subtree, with a backup')
    .argument(
      '<file>',
      'a file that `backup` wrote, optionally compressed with gzip; `-`: standard input',
    )
    .option(
      '--ns <PATH>',
      'restore only this namespace and those below it; removes what was added there after the backup',
    )
    .option(
      '--dry-run',
      'only check the file and count what would be deleted; with --ns, list the changes',
    )
    .option(
      '--consul-services',
      "also add the backup's services that were registered with Consul's agent API, even if the registry already has such services",
    )
    .option('--yes', 'in a terminal, do not ask before an empty backup replaces data')
  withClientOptions(command).action(async (path: string, flags: Flags) => {
    if (flags.ns === '')
      throw invalidArgument('--ns is empty; give a path, or / for the whole tree.')
    const ns = flags.ns === undefined ? undefined : pathOf(flags.ns)
    await using file = await openBackupInput(path, context)
    await using connection = await connect(flags, context)
    using lifetime = context.openLifetime()
    const { client, json } = connection
    const over = new AbortController()
    const printing =
      json || ns !== undefined ? undefined : printProgress(client, context, over.signal)
    try {
      const { signal } = lifetime
      const options = { ...present({ ns, consulServices: flags.consulServices }), signal }
      const send = (dryRun: boolean): Promise<Answer> =>
        unlessInterrupted(signal, interrupted(dryRun, ns), () =>
          client.backups.restore(file, { ...options, dryRun }),
        )
      const isAsking = context.confirm !== undefined && !json && !flags.dryRun && !flags.yes
      if (isAsking) await warnAndAsk(await send(true), context, signal)
      const answer = await send(flags.dryRun ?? false)
      if (!isAsking) for (const warning of restoreWarnings(answer)) context.warn(warning)
      if (json) context.io.out(jsonLine(answer))
      else if (answer.subtree) printSubtree(answer.subtree, flags, context)
      else printWhole(answer, flags, context)
    } finally {
      over.abort()
      await printing
    }
  })
}

type Answer = Awaited<ReturnType<RollcallClient['backups']['restore']>>

/**
 * Prints the warnings of the preview. If an empty backup would replace data, asks for confirmation,
 * and throws unless the user confirms.
 */
async function warnAndAsk(
  preview: Answer,
  { warn, confirm, io }: CommandContext,
  signal: AbortSignal,
): Promise<void> {
  for (const warning of restoreWarnings(preview)) warn(warning)
  if (!preview.isEmptyOverData) return
  for (const line of restoreEffects(preview)) io.err(line)
  if (await confirm?.('Restore it anyway?', signal)) return
  throw new RegistryError(
    'precondition_failed',
    'The restore was not confirmed. Nothing was changed.',
  )
}

function printWhole(answer: Answer, { dryRun }: Flags, { io }: CommandContext): void {
  io.out(dryRun ? checkedText(answer.count) : doneText(answer))
  for (const line of restoreEffects(answer)) io.out(line)
  if (answer.consulServices?.skipped) io.out('--consul-services adds those too.')
  if (dryRun) io.err(RESTORE_REVERTS)
}

function printSubtree(
  { counts, changes }: NonNullable<Answer['subtree']>,
  { ns, dryRun }: Flags,
  { io }: CommandContext,
): void {
  const { added, changed, removed, skipped, unchanged } = counts
  if (changes.length > 0)
    for (const line of tableLines(HEADINGS, changes.map(changeRow), io)) io.out(line)
  const unlisted = added + changed + removed + skipped - changes.length
  if (unlisted > 0) io.out(`${unlisted} more ${unlisted === 1 ? 'is' : 'are'} not listed.`)
  const sums = `${added} added, ${changed} changed, ${removed} removed, ${skipped} skipped, ${unchanged} unchanged.`
  io.out(dryRun ? `Preview of ${ns}: ${sums} Nothing was changed.` : `Restored ${ns}: ${sums}`)
}

function changeRow({
  action,
  kind,
  ns,
  type = '-',
  id,
  key,
  detail = '',
}: SubtreeChange): string[] {
  if (ns === undefined) return [action, kind, '-', type, detail]
  const what = { namespace: kind, type: kind, resource: type, template: `${type} template` }[kind]
  return [action, what, pathText(ns), key ?? id ?? '-', detail]
}

function checkedText(count: number): string {
  return `The backup is complete, with ${countText(count, 'record')}, and there is room for it. Nothing was changed.`
}

function doneText({ count, revision, replacedWrites, tookMs }: Answer): string {
  const lost =
    replacedWrites === 0
      ? ''
      : ` ${countText(replacedWrites, 'write')} arrived during the restore and ${replacedWrites === 1 ? 'was' : 'were'} discarded.`
  return `Restored ${countText(count, 'record')} at revision ${revision} in ${formatDuration(tookMs)}.${lost}`
}

function interrupted(dryRun: boolean, ns: string | undefined): RegistryError {
  if (dryRun) {
    return new RegistryError('unavailable', 'The check was interrupted. Nothing was changed.')
  }
  if (ns !== undefined) {
    return new RegistryError('outcome_unknown', 'The restore was interrupted. Repeat it.')
  }
  const message = `The restore was interrupted. If the registry has received the whole file, it continues. ${AFTER_RESTORE}`
  return new RegistryError('outcome_unknown', message)
}

async function printProgress(
  client: RollcallClient,
  { io }: CommandContext,
  signal: AbortSignal,
): Promise<void> {
  let printed = ''
  while (await systemClock.sleep(ASK_EVERY_MS, signal)) {
    const text = progressText(await ifAnswered(client.backups.status()))
    if (text === printed || signal.aborted) continue
    printed = text
    if (text !== '') io.err(text)
  }
}

function progressText(status: RestoreStatus | undefined): string {
  if (!status || status.state === 'idle') return ''
  const { state, progress } = status
  const step = state === 'flipping' ? 'activating' : state
  if (progress === null) return step
  return `${step} ${(Math.floor(progress * STEPS) * 100) / STEPS} %`
}
