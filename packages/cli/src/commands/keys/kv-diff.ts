/**
 * `rollcall kv diff`: compares two keys, or two folders, as `diff -ru` compares files.
 *
 * @module
 */

import { isUtf8 } from 'node:buffer'
import type { Command } from 'commander'
import { planKeys, typeChange, type KeyPair } from '@rollcall/inventory/keys'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT, keyNotFound } from '../../errors.ts'
import { jsonLine } from '../../io/output.ts'

interface Flags {
  readonly prefix?: true
  readonly brief?: true
}

/**
 * The maximum number of line edits in a diff. The time to compute a diff grows with the square of
 * this number.
 */
const EDITS_MAX = 2_000
const HELP = `
The exit code is 0 if both sides are equal, and 1 if values, types or flags differ. A failed request
also exits with 1, but prints nothing on standard output.`

export function addKvDiff(kv: Command, context: CommandContext): void {
  const command = kv
    .command('diff')
    .description('show how two keys, or the keys of two folders, differ')
    .argument('<first>')
    .argument('<second>')
    .option('--prefix', 'compare two folders')
    .option('--brief', 'only name the keys that differ')
    .addHelpText('after', HELP)
  setAction(command, context, async (call: Call<Flags>, from: string, to: string) => {
    const { prefix: isPrefix = false } = call.flags
    const plan = await planKeys(call.client, { kind: 'compare', from, to, isPrefix })
    for (const note of plan.notes) call.warn(note)
    const pairs = plan.pairs.filter(({ state }) => state !== 'equal')
    const absent = isPrefix ? undefined : pairs.find(({ state }) => state !== 'changed')
    if (absent) throw keyNotFound(absent.source ? absent.key : from)
    const differences = []
    for (const pair of pairs) {
      const [first = null, second = null] = [pair.source?.key, pair.stored?.key]
      differences.push({ first, second, text: await textOf(pair, call.flags) })
    }
    if (call.json) call.io.out(jsonLine({ differences, equal: plan.pairs.length - pairs.length }))
    else {
      for (const { text } of differences) {
        // `out` escapes control characters, which would spoil a patch.
        if (call.io.isTerminal) call.io.out(text.replaceAll('\t', '    '))
        else await call.io.bytes(Buffer.from(`${text}\n`))
      }
    }
    if (pairs.length > 0) call.exitWith(EXIT.failed)
  })
}

async function textOf(pair: KeyPair, { brief }: Flags): Promise<string> {
  const { source, stored } = pair
  if (!source || !stored) {
    return `Only in the ${source ? 'first' : 'second'}: ${JSON.stringify(source?.key ?? pair.key)}`
  }
  const both = `${JSON.stringify(source.key)} and ${JSON.stringify(stored.key)}`
  if (brief) return `${both} differ.`
  const change = typeChange(pair)
  const lines = change ? [`${both} have ${change.wanted} and ${change.stored}.`] : []
  const before = Buffer.from(source.value ?? [])
  const after = Buffer.from(stored.value ?? [])
  if (before.equals(after)) return lines[0] ?? `${both} differ.`
  if (![before, after].every((value) => isUtf8(value) && !value.includes(0))) {
    return [...lines, `${both} have different binary values.`].join('\n')
  }
  const { createTwoFilesPatch, FILE_HEADERS_ONLY: headerOptions } = await import('diff')
  const options = { context: 3, maxEditLength: EDITS_MAX, headerOptions }
  const texts = [before.toString(), after.toString()] as const
  const patch = createTwoFilesPatch(source.key, stored.key, ...texts, undefined, undefined, options)
  return [...lines, patch?.slice(0, -1) ?? `${both} differ in too many lines to show.`].join('\n')
}
