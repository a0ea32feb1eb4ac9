/**
 * `rollcall sentinel adopt`: stores the rules of a running machine.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  invalidArgument,
  SENTINEL_RULE_KINDS,
  type SentinelRuleKind,
} from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import { inCommandTerms } from '../../command-terms.ts'
import type { CommandContext } from '../../context.ts'
import { EXIT } from '../../errors.ts'
import { present } from '../../present.ts'

interface Flags extends ClientFlags {
  readonly machine?: string
  readonly kinds?: SentinelRuleKind[]
  readonly replace?: true
}

export function addSentinelAdopt(sentinel: Command, context: CommandContext): void {
  const command = sentinel
    .command('adopt')
    .description('store the rules of a running machine, for all machines of its application')
    .argument('<app>')
    .option('--machine <IP:PORT>', 'default: a healthy machine')
    .option('--kinds <KIND,…>', 'default: the kinds of which the machine has rules', kindsOf)
    .option('--replace', 'also the kinds that are already stored')
  withClientOptions(command).action(async (app: string, flags: Flags) => {
    await using connection = await connect(flags, context)
    const { machine, kinds, replace } = flags
    const answer = await connection.client.sentinel.adopt(app, present({ machine, kinds, replace }))
    const adopted = answer.adopted.map(
      ({ kind, rules, revision }) =>
        `Adopted ${countText(rules.length, `${kind} rule`)} of ${answer.machine} at revision ${revision}.`,
    )
    const lines = [
      ...(adopted.length === 0 ? [`Adopted no rules of ${answer.machine}.`] : adopted),
      ...answer.skipped.map(({ kind, reason }) => `Skipped ${kind}: ${inCommandTerms(reason)}`),
    ]
    connection.print(answer, () => lines)
    // A script must not go on to replace rules that it believes are stored.
    if (answer.skipped.some(({ failed }) => failed)) context.exitWith(EXIT.failed)
  })
}

function kindsOf(text: string): SentinelRuleKind[] {
  return text.split(',').map((typed) => {
    const kind = SENTINEL_RULE_KINDS.find((one) => one === typed.trim())
    if (kind !== undefined) return kind
    throw invalidArgument(`--kinds takes ${SENTINEL_RULE_KINDS.join(', ')}; not "${typed}".`)
  })
}
