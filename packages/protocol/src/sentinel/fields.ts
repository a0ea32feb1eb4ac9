/**
 * The fields of Sentinel's rules, as its clients 1.6 to 1.8 read them. Rule validation and the
 * forms use this table.
 *
 * @module
 */

import type { SentinelRule, SentinelRuleKind } from './sentinel.ts'

export interface SentinelField {
  /** `int` and `long` are the Java types. `object` and `list` have `fields`. */
  readonly type: 'text' | 'number' | 'int' | 'long' | 'boolean' | 'object' | 'list'
  readonly label: string
  readonly meaning?: string
  /** What a client assumes without the field. */
  readonly default?: string | number | boolean
  readonly isRequired?: boolean
  readonly min?: number
  readonly max?: number
  /** The valid numbers, with their meanings. */
  readonly choices?: Readonly<Record<number, string>>
  /**
   * The field has an effect only if each of these other fields has one of the listed values.
   * Otherwise its bounds are not checked.
   */
  readonly when?: Readonly<Record<string, readonly (number | boolean)[]>>
  /** Whether the field is rarely used, so that forms can hide it. */
  readonly isRare?: boolean
  /** For a list: whether clients treat it as a set, without duplicates or order. */
  readonly isSet?: boolean
  readonly fields?: SentinelFields
}

/** Fields by name, in the order in which they are shown in forms and stored. */
export type SentinelFields = Readonly<Record<string, SentinelField>>

/** Whether a field has an effect in a rule. `fields` are the field and its siblings. */
export function appliesTo(
  field: SentinelField,
  rule: SentinelRule,
  fields: SentinelFields,
): boolean {
  return Object.entries(field.when ?? {}).every(([name, values]) =>
    values.some((value) => value === (rule[name] ?? fields[name]?.default)),
  )
}

const resource: SentinelField = { type: 'text', label: 'Resource', isRequired: true }
const limit: SentinelField = { type: 'number', label: 'Limit', isRequired: true, min: 0 }
const unused = (label: string): SentinelField => ({
  type: 'text',
  label,
  meaning: 'Has no effect.',
  isRare: true,
})
const positive = (label: string, value: number): SentinelField => ({
  type: 'int',
  label,
  default: value,
  min: 1,
})
/** The default is the choice 0. */
const choice = (label: string, choices: Readonly<Record<number, string>>): SentinelField => ({
  type: 'int',
  label,
  default: 0,
  choices,
})
const threshold = (type: 'number' | 'long', label: string): SentinelField => ({
  type,
  label,
  meaning: '-1: no limit.',
  default: -1,
})

const COMMON: SentinelFields = {
  regex: {
    type: 'boolean',
    label: 'The resource is a regular expression',
    meaning: 'In Java syntax. Needs Sentinel 1.8.7.',
    default: false,
    isRare: true,
  },
  id: {
    type: 'long',
    label: 'Id',
    meaning: 'Names the rule in the logs of a client.',
    isRare: true,
  },
}

const fallback: SentinelField = { type: 'boolean', label: 'Limit locally without the token server' }
const CLUSTER: SentinelFields = {
  flowId: { type: 'long', label: 'Id at the token server', isRequired: true, min: 1 },
  thresholdType: choice('The limit is', { 0: 'for each machine', 1: 'for all machines together' }),
  fallbackToLocalWhenFail: { ...fallback, default: true },
  sampleCount: positive('Samples in a window', 10),
  windowIntervalMs: positive('Window (ms)', 1_000),
}

const inCluster = (fields: SentinelFields): SentinelFields => ({
  clusterMode: { type: 'boolean', label: 'Ask a token server', default: false, isRare: true },
  clusterConfig: {
    type: 'object',
    label: 'Token server',
    isRequired: true,
    when: { clusterMode: [true] },
    isRare: true,
    fields,
  },
})

const grade: SentinelField = {
  type: 'int',
  label: 'Counts',
  default: 1,
  choices: { 0: 'concurrent calls', 1: 'calls per second' },
}

const flow: SentinelFields = {
  resource,
  count: limit,
  grade,
  limitApp: {
    type: 'text',
    label: 'Caller',
    meaning: '"default": all callers; "other": those without a rule of their own.',
    default: 'default',
  },
  strategy: choice('Measures', {
    0: 'this resource',
    1: 'a related resource',
    2: 'calls through an entrance',
  }),
  refResource: {
    type: 'text',
    label: 'Related resource or entrance',
    isRequired: true,
    when: { strategy: [1, 2] },
  },
  controlBehavior: {
    ...choice('Above the limit', { 0: 'reject', 1: 'warm up', 2: 'queue', 3: 'warm up and queue' }),
    when: { grade: [1] },
  },
  warmUpPeriodSec: {
    ...positive('Warm-up (s)', 10),
    when: { controlBehavior: [1, 3] },
  },
  maxQueueingTimeMs: {
    ...positive('Longest wait (ms)', 500),
    when: { controlBehavior: [2, 3] },
  },
  ...inCluster({
    ...CLUSTER,
    strategy: choice('Strategy', { 0: 'normal' }),
    resourceTimeout: { ...positive('Longest use of a token (ms)', 2_000), type: 'long' },
    resourceTimeoutStrategy: { type: 'int', label: 'After that time', default: 0, min: 0 },
    acquireRefuseStrategy: { type: 'int', label: 'After a refusal', default: 0, min: 0 },
    clientOfflineTime: {
      ...positive('Tokens of a lost client expire after (ms)', 2_000),
      type: 'long',
    },
  }),
  ...COMMON,
}

const degrade: SentinelFields = {
  resource,
  grade: choice('Opens on', {
    0: 'slow calls',
    1: 'the share of errors',
    2: 'the number of errors',
  }),
  count: {
    ...limit,
    label: 'Threshold',
    meaning: 'Milliseconds above which a call is slow, a share from 0 to 1, or a number of errors.',
  },
  timeWindow: { type: 'int', label: 'Stays open (s)', isRequired: true, min: 1 },
  slowRatioThreshold: {
    type: 'number',
    label: 'Share of slow calls',
    meaning: 'From 0 to 1. Needs Sentinel 1.8.',
    default: 1,
    min: 0,
    max: 1,
    when: { grade: [0] },
  },
  minRequestAmount: {
    ...positive('Fewest calls', 5),
    meaning: 'With fewer calls in an interval, it stays closed.',
  },
  statIntervalMs: { ...positive('Interval (ms)', 1_000), meaning: 'Needs Sentinel 1.8.' },
  rtSlowRequestAmount: {
    ...positive('Slow calls in a row', 5),
    meaning: 'Only for Sentinel 1.7.',
    when: { grade: [0] },
    isRare: true,
  },
  limitApp: unused('Caller'),
  ...COMMON,
}

const system: SentinelFields = {
  qps: threshold('number', 'Incoming calls per second'),
  maxThread: threshold('long', 'Concurrent incoming calls'),
  avgRt: threshold('long', 'Mean response time (ms)'),
  highestSystemLoad: threshold('number', 'System load'),
  highestCpuUsage: { ...threshold('number', 'CPU usage (0 to 1)'), max: 1 },
  resource: unused('Resource'),
  limitApp: unused('Caller'),
  ...COMMON,
}

const authority: SentinelFields = {
  resource,
  limitApp: {
    type: 'text',
    label: 'Callers',
    meaning: 'Separated by commas, without spaces.',
    isRequired: true,
  },
  strategy: choice('These callers are', { 0: 'the only ones allowed', 1: 'denied' }),
  ...COMMON,
}

/** A gateway converts its rules to parameter rules, so both kinds share the following fields. */
const gradeInPeriod: SentinelField = {
  ...grade,
  choices: { 0: 'concurrent calls', 1: 'calls per period' },
}
const period: SentinelField = { ...positive('Period (s)', 1), type: 'long' }
const burst: SentinelField = {
  type: 'int',
  label: 'Additional calls in a burst',
  default: 0,
  min: 0,
}
const rejectOrQueue: SentinelField = choice('Above the limit', { 0: 'reject', 2: 'queue' })
const longestWait: SentinelField = { type: 'int', label: 'Longest wait (ms)', default: 0, min: 0 }

const param: SentinelFields = {
  resource,
  paramIdx: {
    type: 'int',
    label: 'Argument',
    meaning: '0 is the first, and -1 the last.',
    isRequired: true,
  },
  count: { ...limit, label: 'Limit for each value' },
  grade: gradeInPeriod,
  durationInSec: period,
  burstCount: burst,
  controlBehavior: rejectOrQueue,
  maxQueueingTimeMs: longestWait,
  paramFlowItemList: {
    type: 'list',
    label: 'Values with a limit of their own',
    fields: {
      object: { type: 'text', label: 'Value', isRequired: true },
      classType: {
        type: 'text',
        label: 'Java type',
        meaning: 'Such as int, long or java.lang.String.',
        default: 'java.lang.String',
      },
      count: { ...limit, type: 'int' },
    },
  },
  limitApp: unused('Caller'),
  ...inCluster({ ...CLUSTER, fallbackToLocalWhenFail: { ...fallback, default: false } }),
  ...COMMON,
}

const gateway: SentinelFields = {
  resource: { ...resource, meaning: 'The id of a route, or the name of an API group.' },
  resourceMode: choice('The resource is', { 0: 'a route', 1: 'an API group' }),
  count: limit,
  grade: gradeInPeriod,
  intervalSec: period,
  burst,
  controlBehavior: rejectOrQueue,
  maxQueueingTimeoutMs: { ...longestWait, default: 500 },
  paramItem: {
    type: 'object',
    label: 'Count each value of an attribute',
    fields: {
      parseStrategy: choice('Attribute', {
        0: 'client address',
        1: 'host',
        2: 'header',
        3: 'URL parameter',
        4: 'cookie',
      }),
      fieldName: {
        type: 'text',
        label: 'Name of the attribute',
        isRequired: true,
        when: { parseStrategy: [2, 3, 4] },
      },
      pattern: {
        type: 'text',
        label: 'Only values that match',
        meaning: 'Empty: all values.',
        default: '',
      },
      // Sentinel calls strategy 1 "prefix", but ignores the pattern of such a rule.
      matchStrategy: choice('Match as', {
        0: 'the whole value',
        2: 'a regular expression',
        3: 'a part of the value',
      }),
    },
  },
}

const api: SentinelFields = {
  apiName: { type: 'text', label: 'Name', isRequired: true },
  predicateItems: {
    type: 'list',
    label: 'Paths',
    isRequired: true,
    isSet: true,
    fields: {
      pattern: { type: 'text', label: 'Path', isRequired: true },
      matchStrategy: choice('Match as', {
        0: 'the whole path',
        1: 'a pattern such as /shop/**',
        2: 'a regular expression',
      }),
    },
  },
}

export const SENTINEL_RULE_FIELDS: Readonly<Record<SentinelRuleKind, SentinelFields>> = {
  flow,
  degrade,
  system,
  authority,
  param,
  gateway,
  api,
}
