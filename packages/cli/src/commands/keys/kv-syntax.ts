/**
 * `rollcall kv syntax`: manages syntax rules, which reject malformed values below a prefix.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  countText,
  faultText,
  keyFormatOf,
  RegistryError,
  syntaxRuleOf,
  type KvSyntax,
} from '@rollcall/protocol'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { ifAnswered } from '../../errors.ts'

interface SetFlags {
  readonly strict?: boolean
}

interface BrokenKey {
  readonly key: string
  readonly problem: string
}

const BROKEN_SHOWN = 20

export function addKvSyntax(kv: Command, context: CommandContext): void {
  const syntax = kv
    .command('syntax')
    .description('manage syntax rules, which reject malformed values below a prefix')

  const set = syntax
    .command('set')
    .description('reject invalid JSON, YAML, properties, XML and TOML below a prefix')
    .argument('<prefix>', "'' for all keys")
    .option('--strict', 'also reject the YAML and properties that Spring Boot does not load')
    .option('--no-strict', 'make a strict rule accept them again')
  setAction(set, context, async ({ client, print, flags }: Call<SetFlags>, prefix: string) => {
    await client.kv.syntax.set(prefix, { strict: flags.strict })
    const rules = await ifAnswered(client.kv.syntax.list())
    const broken = rules && (await ifAnswered(brokenBelow(client, prefix, rules)))
    const rule = rules && syntaxRuleOf(rules, prefix)
    const done = `Each key that starts with "${prefix}" now refuses a value that is not valid in its format.`
    const strictness = rule?.isStrict
      ? ` The rule of "${rule.prefix}" is strict, so YAML and properties must also load in Spring Boot.`
      : ''
    print({ prefix, broken }, done + strictness)
    if (!broken?.length) return
    const lines = broken.slice(0, BROKEN_SHOWN).map(({ key, problem }) => `${key}: ${problem}`)
    context.warn([`Correct ${countText(broken.length, 'stored value')}:`, ...lines].join('\n'))
  })

  const list = syntax.command('list').description('list the prefixes that have a syntax rule')
  setAction(list, context, async ({ client, print }: Call) => {
    const answer = await client.kv.syntax.list()
    const markOf = (prefix: string): string =>
      answer.strictPrefixes?.includes(prefix) ? '  (strict)' : ''
    print(answer, () => answer.prefixes.map((prefix) => (prefix || "''") + markOf(prefix)))
  })

  const remove = syntax
    .command('delete')
    .description('remove the syntax rule of a prefix')
    .argument('<prefix>')
  setAction(remove, context, async ({ client, print }: Call, prefix: string) => {
    const answer = await client.kv.syntax.delete(prefix)
    const missing = `"${prefix}" has no rule; see: rollcall kv syntax list`
    if (!answer.deleted) throw new RegistryError('key_not_found', missing)
    print(answer, `Removed the rule of "${prefix}".`)
  })
}

/**
 * Finds the stored values below a prefix that are malformed. A new rule does not change stored
 * values, so the command reports them to the user.
 */
async function brokenBelow(
  client: Call['client'],
  prefix: string,
  rules: KvSyntax,
): Promise<BrokenKey[]> {
  const { syntaxFaultOf } = await import('@rollcall/protocol/syntax')
  const broken: BrokenKey[] = []
  for await (const { key, flags, value = '' } of client.kv.every({ prefix })) {
    const format = keyFormatOf(key, flags)
    const fault = format && syntaxFaultOf(format, value, syntaxRuleOf(rules, key))
    if (fault) broken.push({ key, problem: faultText(format, fault) })
  }
  return broken
}
