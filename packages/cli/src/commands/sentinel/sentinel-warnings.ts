import {
  countText,
  ignoredSentinelFields,
  sentinelNameWarnings,
  type SentinelApp,
  type SentinelRuleKind,
  type SentinelRules,
} from '@rollcall/protocol'
import type { CommandContext } from '../../context.ts'

const WARNINGS_SHOWN = 10

/** Warns about the callers and resources in stored rules that are probably mistyped. */
export function warnOfNames({ kind, rules }: SentinelRules, { warn }: CommandContext): void {
  const warnings = rules.flatMap((rule, at) =>
    sentinelNameWarnings(kind, rule).map(({ message }) => `In ${kind} rule ${at + 1}: ${message}`),
  )
  warnOfFirst(warnings, warn)
}

/** Warns about the fields that the node has dropped from the rules of a file. */
export function warnOfIgnoredFields(
  { kind, rules }: Pick<SentinelRules, 'kind' | 'rules'>,
  { warn }: CommandContext,
): void {
  const warnings = rules.flatMap((rule, at) => {
    const fields = ignoredSentinelFields(kind, rule).map((name) => JSON.stringify(name))
    if (fields.length === 0) return []
    return `In ${kind} rule ${at + 1}: Dropped ${fields.join(', ')}, which Sentinel ignores in ${kind} rules.`
  })
  warnOfFirst(warnings, warn)
}

function warnOfFirst(warnings: readonly string[], warn: CommandContext['warn']): void {
  for (const warning of warnings.slice(0, WARNINGS_SHOWN)) warn(warning)
  if (warnings.length > WARNINGS_SHOWN) {
    warn(`These are the first ${WARNINGS_SHOWN} of ${countText(warnings.length, 'warning')}.`)
  }
}

/**
 * Prints the notices about why an application's stored rules may not work as written. With `kind`,
 * prints only those about that kind of rule.
 */
export function printNotices(
  { notices = [] }: SentinelApp,
  { warn }: CommandContext,
  kind?: SentinelRuleKind,
): void {
  for (const notice of notices) if (notice.kind === (kind ?? notice.kind)) warn(notice.message)
}
