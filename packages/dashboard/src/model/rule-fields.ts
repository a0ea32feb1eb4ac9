/**
 * The forms of Sentinel's rules: words for its fields and its numbers.
 *
 * @module
 */

import type { SentinelRule, SentinelRuleKind } from '@rollcall/protocol'

export interface RuleField {
  /** In Sentinel's format. */
  readonly name: string
  readonly label: string
  /** A `share` is stored from 0 to 1, and shown in percent. */
  readonly type: 'text' | 'integer' | 'number' | 'share' | 'choice'
  /** The words for Sentinel's numbers. */
  readonly choices?: Readonly<Record<number, string>>
  /** What Sentinel assumes if the rule lacks the field. Without it, the field is required. */
  readonly absent?: string | number
  /** The meaning of an empty field. Its value is then `absent`. */
  readonly empty?: string
}

export const KIND_NAMES: Readonly<Record<SentinelRuleKind, string>> = {
  flow: 'flow rule',
  degrade: 'circuit breaker',
  system: 'system rule',
  authority: 'authority rule',
  param: 'parameter rule',
}

const RESOURCE: RuleField = { name: 'resource', label: 'Resource', type: 'text' }
const LIMIT: RuleField = { name: 'count', label: 'Limit', type: 'number' }
const REFUSE = 'are blocked'
const QUEUE = 'wait, and pass evenly'

const choice = (name: string, label: string, choices: Record<number, string>): RuleField => ({
  name,
  label,
  type: 'choice',
  choices,
  absent: 0,
})
const integer = (name: string, label: string, absent?: number): RuleField => ({
  name,
  label,
  type: 'integer',
  ...(absent !== undefined && { absent }),
})
const optional = (name: string, label: string, type: RuleField['type']): RuleField => ({
  name,
  label,
  type,
  absent: -1,
  empty: 'no limit',
})
const grade = (calls: string): RuleField => ({
  ...choice('grade', 'What is counted', { 0: 'calls at the same time', 1: calls }),
  absent: 1,
})
const wait = (absent: number): RuleField =>
  integer('maxQueueingTimeMs', 'Longest wait (ms)', absent)

/** Which fields matter depends on the choices in the rule. */
const FIELDS: Readonly<
  Record<SentinelRuleKind, (rule: SentinelRule) => readonly (RuleField | false)[]>
> = {
  flow: ({ grade: counted = 1, strategy = 0, controlBehavior: excess }) => [
    RESOURCE,
    {
      name: 'limitApp',
      label: 'Caller',
      type: 'text',
      absent: 'default',
      empty: 'all; or a name, or “other”',
    },
    LIMIT,
    grade('calls a second'),
    choice('strategy', 'Whose calls count', {
      0: 'those of this resource',
      1: 'those of a related resource',
      2: 'those through one entrance',
    }),
    strategy !== 0 && {
      name: 'refResource',
      label: strategy === 1 ? 'Related resource' : 'Entrance',
      type: 'text',
    },
    counted === 1 &&
      choice('controlBehavior', 'Further calls', {
        0: REFUSE,
        1: `${REFUSE}, with a warm-up`,
        2: QUEUE,
        3: 'wait, with a warm-up',
      }),
    counted === 1 &&
      (excess === 1 || excess === 3) &&
      integer('warmUpPeriodSec', 'Warm-up (s)', 10),
    counted === 1 && (excess === 2 || excess === 3) && wait(500),
  ],
  degrade: ({ grade: cause = 0 }) => [
    RESOURCE,
    choice('grade', 'Opens on', {
      0: 'a share of slow calls',
      1: 'a share of failed calls',
      2: 'a number of failed calls',
    }),
    cause === 0 && { ...LIMIT, label: 'Slow means above (ms)' },
    cause === 0 && {
      name: 'slowRatioThreshold',
      label: 'Slow calls (%)',
      type: 'share',
      absent: 1,
    },
    cause === 1 && { ...LIMIT, label: 'Failed calls (%)', type: 'share' },
    cause === 2 && { ...LIMIT, label: 'Failed calls' },
    integer('statIntervalMs', 'Counted over (ms)', 1_000),
    integer('minRequestAmount', 'Fewest calls to decide', 5),
    integer('timeWindow', 'Blocks for (s)'),
  ],
  system: () => [
    optional('qps', 'Incoming calls a second', 'number'),
    optional('maxThread', 'Incoming calls at the same time', 'integer'),
    optional('avgRt', 'Mean response time (ms)', 'integer'),
    optional('highestCpuUsage', 'CPU usage (%)', 'share'),
    optional('highestSystemLoad', 'Load average', 'number'),
  ],
  authority: () => [
    RESOURCE,
    choice('strategy', 'Effect', { 0: 'allow only these callers', 1: 'block these callers' }),
    { name: 'limitApp', label: 'Callers, with commas between them', type: 'text' },
  ],
  param: ({ grade: counted = 1, controlBehavior: excess }) => [
    RESOURCE,
    integer('paramIdx', 'Argument (the first is 0)'),
    { ...LIMIT, label: 'Limit for each value' },
    grade('calls in a period'),
    counted === 1 && integer('durationInSec', 'Period (s)', 1),
    counted === 1 && choice('controlBehavior', 'Further calls', { 0: REFUSE, 2: QUEUE }),
    counted === 1 && (excess === 2 ? wait(0) : integer('burstCount', 'Extra calls in a burst', 0)),
  ],
}

export function ruleFields(kind: SentinelRuleKind, rule: SentinelRule): RuleField[] {
  return FIELDS[kind](withoutNulls(rule)).filter((field) => field !== false)
}

/** Sentinel treats `null` as an absent field. */
export function withoutNulls(rule: SentinelRule): SentinelRule {
  return Object.fromEntries(Object.entries(rule).filter(([, value]) => value !== null))
}
