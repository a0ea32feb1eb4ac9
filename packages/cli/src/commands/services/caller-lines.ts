/**
 * The table of callers that `rollcall consumers` and `rollcall kv watchers` print.
 *
 * @module
 */

import type { Command } from 'commander'
import { shownName, type Consumer, type Coverage } from '@rollcall/protocol'
import { timeText } from '../../io/output.ts'
import { numberOption } from '../../options/numbers.ts'

export type LimitFlags = { readonly limit?: number }

export const HEADINGS = ['SERVICE', 'KNOWN BY', 'ADDRESS', 'PRINCIPAL', 'PROTOCOL', 'LAST']

export function withLimit(command: Command): Command {
  const description = 'list at most N callers, up to 1000 (default: 100)'
  return command.addOption(numberOption('--limit <N>', description))
}

/** Formats a caller as a table row. A service outside `ownEnv` is shown as `service@env`. */
export function callerRow(one: Consumer, ownEnv: string | undefined): string[] {
  const { services, by = '-', address = '-', principal, protocol } = one
  const names = services.map(({ env, service }) =>
    (env === ownEnv ? [service] : [service, env]).map(shownName).join('@'),
  )
  return [names.join(',') || '-', by, address, principal, protocol, lastText(one)]
}

export function lastText({ watching, lastAt }: Pick<Consumer, 'watching' | 'lastAt'>): string {
  return watching ? 'watching' : timeText(lastAt)
}

export function omitted(count: number): string[] {
  const verb = count === 1 ? 'is' : 'are'
  return count > 0 ? [`${count} more ${verb} not listed; --limit shows up to 1000.`] : []
}

export function caveatLines({ caveats }: Coverage): string[] {
  return ['', ...caveats.map((sentence) => `Note: ${sentence}`)]
}
