import { Type, type TInteger, type TOptional } from 'typebox'
import { LIMITS } from '../limits.ts'
import { Optional } from '../schemas.ts'
import { SENTINEL_SORT_FIELDS, SentinelActivity } from '../sentinel/activity.ts'
import {
  SENTINEL_RULE_KINDS,
  SentinelAdoptBody,
  SentinelAdoption,
  SentinelApp,
  SentinelAppList,
  SentinelHeldRules,
  SentinelHistory,
  SentinelMetrics,
  SentinelRemoval,
  SentinelResources,
  SentinelRollbackBody,
  SentinelRules,
  SentinelRulesBody,
  SentinelRulesHistory,
} from '../sentinel/sentinel.ts'
import { Name } from '../services/instance.ts'
import { DURATION_PATTERN } from '../text/times.ts'
import { FRESHNESS, PAGING } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { app: Name }
const withKind = { ...params, kind: Type.Enum([...SENTINEL_RULE_KINDS]) }

const search = Optional.String({
  maxLength: 1_024,
  description:
    'Search words, in any letter case. The name of the resource must contain every word.',
})

function limitOf(usual: string, max: string): TOptional<TInteger> {
  const description = `The maximum number of resources: by default ${usual}, and at most ${max}.`
  return Optional.Integer({ minimum: 1, description })
}

const CHARTS = {
  search,
  resource: Optional.String({
    minLength: 1,
    maxLength: LIMITS.sentinelResourceMaxLength,
    description: 'Only the resource of this name.',
  }),
  limit: limitOf('20', '200'),
}

const WRITE_RULES = {
  needs: 'write sentinel',
  isKeyed: true,
  params: withKind,
  answers: { 200: SentinelRules },
} as const

const shop = { app: 'shop' }
const flow = { ...shop, kind: 'flow' }

export const SENTINEL_ROUTES = {
  'GET /sentinel/apps': {
    id: 'listSentinelApps',
    summary: 'Sentinel applications that have machines or rules, by name',
    needs: 'read sentinel',
    query: {
      search: Optional.String({
        maxLength: 512,
        description:
          'Search words, in any letter case. Every word must occur in the name of the application, or in the `IP:PORT` or host name of one and the same machine.',
      }),
      ...PAGING,
    },
    answers: { 200: SentinelAppList },
    example: { query: 'search=shop' },
  },
  'GET /sentinel/apps/{app}': {
    id: 'getSentinelApp',
    summary: 'The machines of an application, and whether each has the stored rules',
    description:
      'Both lists are empty for an unknown application. [sentinel.md](sentinel.md#how-rules-reach-the-machines) explains `delivery`.',
    needs: 'read sentinel',
    params,
    query: FRESHNESS,
    answers: { 200: SentinelApp },
    example: { path: shop },
  },
  'POST /sentinel/apps/{app}/adopt': {
    id: 'adoptSentinelRules',
    summary: 'Store the rules of a running machine',
    description:
      'The request returns `instance_not_found` if there is no matching healthy machine, `invalid_argument` if the nodes may not call the machine, and `unavailable` if the machine does not answer.',
    needs: 'write sentinel',
    params,
    body: SentinelAdoptBody,
    answers: { 200: SentinelAdoption },
    errors: ['instance_not_found', 'unavailable'],
    example: { path: shop, body: {} },
  },
  'GET /sentinel/apps/{app}/rules/{kind}/held': {
    id: 'getSentinelHeldRules',
    summary: 'The rules of one kind that a running machine has, without storing them',
    description:
      'The errors are those of `adopt`. The request also returns `unavailable` if the machine has no usable answer for this kind.',
    needs: 'read sentinel',
    params: withKind,
    answers: { 200: SentinelHeldRules },
    errors: ['instance_not_found', 'unavailable'],
    example: { path: flow },
  },
  'DELETE /sentinel/apps/{app}/machines/{machine}': {
    id: 'removeSentinelMachine',
    summary: 'Remove a machine from the list of an application',
    description:
      '`machine` is `IP:PORT`. A machine that is still running reappears with its next heartbeat. `removed` is empty if the application has no such machine.',
    needs: 'write sentinel',
    params: { ...params, machine: Name },
    answers: { 200: SentinelRemoval },
    example: { path: { ...shop, machine: '10.0.0.7:8719' } },
  },
  'DELETE /sentinel/apps/{app}/unhealthy-machines': {
    id: 'removeUnhealthySentinelMachines',
    summary: 'Remove all machines of an application that send no heartbeats',
    description: 'Healthy machines and the stored rules stay.',
    needs: 'write sentinel',
    params,
    answers: { 200: SentinelRemoval },
    example: { path: shop },
  },
  'GET /sentinel/apps/{app}/resources': {
    id: 'listSentinelResources',
    summary: 'The resources that the machines of an application know, by name',
    description:
      'These are the [resources](sentinel.md#resources-and-metrics) that the healthy machines have used since their start. For an application without machines, the list is empty.',
    needs: 'read sentinel',
    params,
    query: { search, limit: limitOf('1,000', '10,000') },
    answers: { 200: SentinelResources },
    example: { path: shop, query: 'search=pay' },
  },
  'GET /sentinel/apps/{app}/activity': {
    id: 'getSentinelActivity',
    summary:
      'The current rates, threads and response time of each resource, as a list or call tree',
    description:
      '[sentinel.md](sentinel.md#current-activity) explains the figures. The request returns `instance_not_found` if `machine` is not a healthy machine of the application.',
    needs: 'read sentinel',
    params,
    query: {
      view: Type.Optional(
        Type.Enum(['list', 'tree'], {
          description:
            'Default: `list`. A tree also has the ancestors and descendants of each match.',
        }),
      ),
      machine: Optional.String({
        minLength: 1,
        maxLength: 128,
        description: 'Only this machine, as `IP:PORT`. Default: the sum over all healthy machines.',
      }),
      search,
      resource: CHARTS.resource,
      sort: Type.Optional(
        Type.Enum([...SENTINEL_SORT_FIELDS], {
          description:
            'The field that orders the rows, or the siblings in a tree. Default: `minutePassed`.',
        }),
      ),
      order: Type.Optional(
        Type.Enum(['asc', 'desc'], {
          description: 'Default: `asc` for `resource`, and `desc` for the other fields.',
        }),
      ),
      limit: limitOf('1,000', '10,000'),
    },
    answers: { 200: SentinelActivity },
    errors: ['instance_not_found'],
    example: { path: shop, query: 'sort=blockedQps' },
  },
  'GET /sentinel/apps/{app}/metrics': {
    id: 'getSentinelMetrics',
    summary: 'The calls of the last five minutes, summed over the machines of an application',
    needs: 'read sentinel',
    params,
    query: CHARTS,
    answers: { 200: SentinelMetrics },
    example: { path: shop, query: 'resource=/pay' },
  },
  'GET /sentinel/apps/{app}/metrics/history': {
    id: 'getSentinelHistory',
    summary: 'The calls of an application over up to 31 days, with the changes of its rules',
    description:
      'The node reads [what fetchers have stored](sentinel.md#charts-of-an-hour-a-day-and-a-week). If that takes more than a few seconds, the answer has `incomplete`; repeat the request to get the rest.',
    needs: 'read sentinel',
    params,
    query: {
      since: Optional.String({
        pattern: DURATION_PATTERN,
        description: 'A duration from `1m` to `31d`. Default: `1h`.',
      }),
      ...CHARTS,
    },
    answers: { 200: SentinelHistory },
    errors: ['store_failed'],
    example: { path: shop, query: 'since=24h' },
  },
  'PUT /sentinel/apps/{app}/rules/{kind}': {
    id: 'putSentinelRules',
    summary: 'Replace the rules of one kind, on all machines of the application',
    description:
      'The application does not need to have machines. The answer contains the [rules](sentinel.md#rules) as stored. If the new rules equal the stored rules, the revision does not change. An invalid rule returns `invalid_argument` with its `index`, from 0, and its `field`.',
    ...WRITE_RULES,
    body: SentinelRulesBody,
    errors: ['revision_conflict'],
    example: { path: flow, body: { rules: [{ resource: '/pay', count: 5 }] } },
  },
  'GET /sentinel/apps/{app}/rules/{kind}': {
    id: 'getSentinelRules',
    summary: 'The stored rules of one kind',
    description: 'If no rules are stored, `revision` is 0 and the list is empty.',
    needs: 'read sentinel',
    params: withKind,
    query: FRESHNESS,
    answers: { 200: SentinelRules },
    example: { path: flow },
  },
  'DELETE /sentinel/apps/{app}/rules/{kind}': {
    id: 'deleteSentinelRules',
    summary: 'Stop managing one kind of rules; machines keep their current rules',
    description: 'The answer has the revision 0 and no rules, even if no rules were stored.',
    ...WRITE_RULES,
    query: { ifRevision: SentinelRulesBody.properties.ifRevision },
    errors: ['revision_conflict'],
    example: { path: flow },
  },
  'GET /sentinel/apps/{app}/rules/{kind}/history': {
    id: 'getSentinelRulesHistory',
    summary: 'The last versions of the rules of one kind',
    needs: 'read sentinel',
    params: withKind,
    query: FRESHNESS,
    answers: { 200: SentinelRulesHistory },
    example: { path: flow },
  },
  'POST /sentinel/apps/{app}/rules/{kind}/rollback': {
    id: 'rollBackSentinelRules',
    summary: 'Return to an earlier version of the rules of one kind',
    description:
      'Stores a version from the history as the current rules. If that version is a removal, the stored rules are removed. `key_not_found` means that the version is not in the history.',
    ...WRITE_RULES,
    body: SentinelRollbackBody,
    errors: ['key_not_found', 'revision_conflict'],
    example: { path: flow, body: {} },
  },
} satisfies Routes
