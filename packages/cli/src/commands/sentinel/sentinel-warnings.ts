import { countText, sentinelNameWarnings, type SentinelRules } from '@rollcall/protocol'
import type { CommandContext } from '../../context.ts'

const WARNINGS_SHOWN = 10

/** Warns about the callers and resources in stored rules that are probably mistyped. */
export function warnOfNames({ kind, rules }: SentinelRules, { warn }: CommandContext): void {
  const warnings = rules.flatMap((rule, at) =>
    sentinelNameWarnings(kind, rule).map(({ message }) => `In ${kind} rule ${at + 1}: ${message}`),
  )
  for (const warning of warnings.slice(0, WARNINGS_SHOWN)) warn(warning)
  if (warnings.length > WARNINGS_SHOWN) {
    warn(`These are the first ${WARNINGS_SHOWN} of ${countText(warnings.length, 'warning')}.`)
  }
}
