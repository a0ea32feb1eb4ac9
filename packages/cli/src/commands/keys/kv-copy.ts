/**
 * `rollcall kv copy` and `kv move`, and what `kv import` shares with them.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import {
  checkKeys,
  planKeys,
  writeKeys,
  type KeyPair,
  type KeyPlan,
  type KeysWritten,
} from '@rollcall/inventory/keys'
import { countText, RegistryError } from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { warnOfHeldKeys } from './held-keys.ts'
import { noteOfLostValues } from './lost-values.ts'

interface Flags {
  readonly prefix?: true
  readonly overwrite?: true
  readonly skipExisting?: true
  readonly dryRun?: true
}

const KEYS_SHOWN = 20
const HELP = `
The keys keep their type and their flags. Keys with a lease or a session are skipped. The command
fails if another client changes the source or the target meanwhile. Up to 500 keys are usually
written in one transaction. If the command stops between two transactions, it reports how far it
got, and you can run it again.`

export function addKvCopy(kv: Command, context: CommandContext): void {
  addOne(kv.command('copy').description('copy a key, or the keys of a folder'), 'copy', context)
  addOne(kv.command('move').description('rename a key, or the keys of a folder'), 'move', context)
}

function addOne(command: Command, kind: 'copy' | 'move', context: CommandContext): void {
  const skip = new Option(
    '--skip-existing',
    'skip the keys that exist in the target with different content',
  )
  command
    .argument('<source>')
    .argument(
      '<target>',
      'the new key or folder; if it ends with "/", a single key keeps its name in that folder',
    )
    .option('--prefix', 'the source and the target are folders')
    .option('--overwrite', 'replace the keys that exist in the target with different content')
    .addOption(skip.conflicts('overwrite'))
    .option('--dry-run', 'list the keys that would be written, and write nothing')
    .addHelpText('after', HELP)
  setAction(command, context, async (call: Call<Flags>, from: string, to: string) => {
    const { prefix: isPrefix = false, skipExisting: skipsChanged = false, dryRun } = call.flags
    const plan = await planKeys(call.client, { kind, from, to, isPrefix, skipsChanged })
    const outcome = outcomeOf(plan)
    const { created, changed, unchanged } = outcome
    const refusal = changed.length > 0 && !call.flags.overwrite ? existing(changed) : undefined
    // A dry run first shows all that it has found.
    if (refusal && !dryRun) throw refusal
    const skipped = skipsChanged ? keysIn(plan.pairs, 'changed') : []
    await carryOut(plan, call, (written) => {
      const verb = dryRun ? `Would ${kind}` : { copy: 'Copied', move: 'Moved' }[kind]
      const parts = written.transactions > 1 ? ` in ${written.transactions} transactions` : ''
      const rest = `${unchanged} equal${skipsChanged ? `, ${skipped.length} skipped` : ''}`
      return [
        { ...outcome, skipped, ...written },
        `${verb} ${countText(plan.writes.length, 'key')} to ${plan.target.name || "''"}${parts}: ${created.length} new, ${changed.length} overwritten, ${rest}.`,
      ]
    })
    if (refusal) throw refusal
  })
}

/** Writes a plan, or in a dry run checks it and lists its keys. Then prints the `summary`. */
export async function carryOut(
  plan: KeyPlan,
  call: Call<{ readonly dryRun?: true }>,
  summary: (written: KeysWritten) => [json: object, text: string],
): Promise<void> {
  const { client } = call
  const { dryRun } = call.flags
  for (const note of plan.notes) call.warn(note)
  const puts = keysIn(plan.writes, 'changed').map((key) => ({ key, does: 'put' as const }))
  if (plan.request.isUnguarded) await warnOfHeldKeys(call, puts)
  const note = await noteOfLostValues(call, dryRun ? [] : puts)
  let written: KeysWritten = { transactions: 0, revision: undefined }
  if (dryRun) await checkKeys(client, plan)
  else {
    using lifetime = call.openLifetime()
    written = await writeKeys(client, plan, { signal: lifetime.signal })
  }
  const [json, text] = summary(written)
  call.print(json, () => [...(dryRun ? plan.writes.flatMap(linesOf(plan)) : []), text])
  note()
}

export function outcomeOf({ writes, pairs }: KeyPlan): {
  readonly created: string[]
  readonly changed: string[]
  readonly unchanged: number
} {
  const unchanged = keysIn(pairs, 'equal').length
  return { created: keysIn(writes, 'new'), changed: keysIn(writes, 'changed'), unchanged }
}

function keysIn(pairs: readonly KeyPair[], state: KeyPair['state']): string[] {
  return pairs.filter((pair) => pair.state === state).map(({ key }) => key)
}

function linesOf({ request }: KeyPlan): (pair: KeyPair) => string[] {
  return ({ state, key, source }) => [
    ...(state === 'equal'
      ? []
      : [`${state === 'new' ? 'create' : 'change'} ${JSON.stringify(key)}`]),
    ...(request.kind === 'move' ? [`delete ${JSON.stringify(source?.key)}`] : []),
  ]
}

function existing(keys: readonly string[]): RegistryError {
  const shown = keys.slice(0, KEYS_SHOWN)
  const first = `The target has ${countText(keys.length, 'key')} with other content, so nothing was written. Compare with "rollcall kv diff", and add --overwrite or --skip-existing.`
  const message = [first, ...shown.map((key) => JSON.stringify(key))].join('\n')
  return new RegistryError('already_exists', message, { details: { keys: shown } })
}
