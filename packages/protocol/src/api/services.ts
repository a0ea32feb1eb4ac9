import { Type } from 'typebox'
import { LIMITS, PORT_MAX } from '../limits.ts'
import { Optional } from '../schemas.ts'
import { ServiceConsumers, ServiceDependencies } from '../services/consumers.ts'
import { Explanation } from '../services/explain.ts'
import { InstanceStatus, Name } from '../services/instance.ts'
import {
  OverdueList,
  ProtectionAnswer,
  ProtectionBody,
  ServiceList,
  ServiceView,
} from '../services/service.ts'
import { ServiceTimeline } from '../services/timeline.ts'
import { FILTERS, several, withMetadata } from './filters.ts'
import { CallersLimit, PAGING, waitFor } from './parameters.ts'
import type { Routes } from './route.ts'

const params = { service: Name }
const path = { service: 'web' }
const env = Type.Optional(Name)
const prefix = Optional.String({ maxLength: LIMITS.nameMaxLength })
const time = (description: string) => Optional.Integer({ minimum: 0, description })

const TargetGroup = Type.Object({
  targets: Type.Array(Type.String(), { description: 'One `host:port`.' }),
  labels: Type.Record(Type.String(), Type.String()),
})

export const SERVICE_ROUTES = {
  'GET /services': {
    id: 'listServices',
    summary: 'Services that have instances, by env and name',
    description: `\`prefix\` selects the services whose names start with it. No service appears twice, but a service that is added or removed between two pages may be missing.
With \`zone\`, \`status\`, \`tag\`, \`version\` or metadata, the answer lists the services with an instance that matches all of them, and counts only those instances.`,
    needs: 'read services',
    query: withMetadata({
      env: Optional.String({ minLength: 1, description: '`*` for all envs.' }),
      prefix,
      limit: PAGING.limit,
      cursor: Optional.String({ minLength: 1, maxLength: 1_024 }),
      zone: FILTERS.zone,
      status: FILTERS.status,
      tag: FILTERS.tag,
      version: FILTERS.version,
    }),
    answers: { 200: ServiceList },
    example: { query: 'env=*&limit=50' },
  },
  'GET /services/{service}': {
    id: 'getService',
    summary: 'One service with its instances, at once or when it changes',
    description: `An instance must match all filters: \`zone\`, \`status\` (the effective status), \`tag\`, \`version\` and its metadata. The order of the instances is undefined, except that \`near\` puts the instances of one zone first.
The headers \`ETag\` and \`X-Rollcall-Token\` identify the same state as \`token\`. With \`If-None-Match\`, an unchanged service returns 304. The header \`X-Rollcall-Incomplete\` means that the node may lack live instances.

A service returns an empty list for two hours after its last instance has ended. Then it returns \`service_not_found\`, which lists other envs with a service of this name.`,
    needs: 'read services',
    params,
    query: withMetadata({
      ...FILTERS,
      env,
      after: Optional.String({
        minLength: 1,
        maxLength: 256,
        description: 'The token of the state that the client already has.',
      }),
      wait: waitFor('a change'),
    }),
    answers: { 200: ServiceView, 304: null },
    errors: ['service_not_found', 'too_many_watchers', 'shutting_down'],
    example: { path, query: 'status=up&tag=blue' },
  },
  'POST /services/{service}/protection': {
    id: 'setProtection',
    summary: 'End, forbid or allow the protection of expired instances of a service',
    description:
      '`end` removes the expired instances that protection keeps. `forbid` removes them and also disables protection for this service. `allow` enables protection again.',
    needs: 'write services',
    params,
    query: { env },
    body: ProtectionBody,
    answers: { 200: ProtectionAnswer },
    errors: ['service_not_found'],
    example: { path, body: { action: 'end' } },
  },
  'GET /explain': {
    id: 'explainInstance',
    summary: 'Explain why clients can or cannot see an instance',
    description: `Only \`service\` is required. Unknown instances get a verdict too.

| verdict | meaning |
| --- | --- |
| \`visible\` | the instance is listed, and \`up\`; \`overdue\` says whether its heartbeats are missing |
| \`held_by_status\` | the instance is listed, but its status keeps traffic away |
| \`protected\` | its deadline has passed, and protection keeps it |
| \`cancelled\` | its client or an operator cancelled it |
| \`evicted\` | no renewal was accepted within its ttl |
| \`hidden\` | the node that received its heartbeats became unreachable, stalled or restarted, and the answering node knows of no later renewal |
| \`other_zone\`, \`other_env\` | it exists in the places that \`elsewhere\` lists |
| \`never_registered\` | the node has no record of it in the last two hours |
| \`unknown\` | the node cannot know |`,
    needs: 'read services',
    query: { service: Name, env, zone: Type.Optional(Name), id: Type.Optional(Name) },
    answers: { 200: Explanation },
    example: { query: 'service=web&id=web-1' },
  },
  'GET /services/{service}/overdue': {
    id: 'listOverdueInstances',
    summary: 'The instances of a service that are listed, although their heartbeats are missing',
    description: `A heartbeat is overdue after half the ttl plus one second, or after three quarters of the ttl for the first TTL check of a Consul client. A client that is known to renew more slowly gets more time, up to 90 % of the ttl.
The node queries the nodes that receive the heartbeats. The answer omits instances that need no heartbeats, instances of other zones, and instances that protection keeps. An overdue heartbeat does not count as a change of the service.`,
    needs: 'read services',
    params,
    query: { env },
    answers: { 200: OverdueList },
    example: { path },
  },
  'GET /services/{service}/timeline': {
    id: 'getServiceTimeline',
    summary: 'Explain why a service was short of instances, even before a restart',
    description:
      'Send either `at` or `since`. In the answer, `at` is the worst moment: the moment at which the number of instances that were up had dropped the most. Each node answers from its own timeline, which is limited by `limits.timelineKeepMs` and `limits.timelineMaxBytes`.',
    needs: 'read services',
    params,
    query: {
      env,
      at: time(
        'Describes the worst moment of the minute that begins at this time, and compares it with the moment at which the most instances were up in the hour around it.',
      ),
      since: time('Describes the worst moment since this time. Default: an hour ago.'),
    },
    answers: { 200: ServiceTimeline },
    example: { path },
  },
  'GET /services/{service}/consumers': {
    id: 'listConsumers',
    summary: 'Who watches a service, or has looked it up in the last day',
    description: `The node asks all nodes of its cluster, and names the nodes that do not answer. The service need not exist.

A client of any HTTP protocol can name its own service with the header \`X-Rollcall-Consumer: NAME\` or \`NAME@ENV\`. The header may list several services, separated by commas, in up to 512 characters. Names may be percent-encoded. If the value is \`(none)\`, the client's reads are not counted.`,
    needs: 'write services',
    params,
    query: { env, limit: CallersLimit },
    answers: { 200: ServiceConsumers },
    example: { path },
  },
  'GET /services/{service}/dependencies': {
    id: 'listDependencies',
    summary: 'The services that a service watches, or has looked up in the last day',
    needs: 'write services',
    params,
    query: { env },
    answers: { 200: ServiceDependencies },
    example: { path },
  },
  'GET /prometheus/targets': {
    id: 'listPrometheusTargets',
    summary: 'Instances or machines as targets for the http_sd discovery of Prometheus',
    description: 'The node returns `unavailable` rather than a list that may be incomplete.',
    needs: 'read services',
    query: withMetadata({
      kind: Optional.Enum(['services', 'machines'], { description: 'Default services.' }),
      port: Optional.Integer({
        minimum: 1,
        maximum: PORT_MAX,
        description:
          'The port to scrape. Required for machines; for an instance, it replaces the registered port.',
      }),
      service: several(Name, 'Only this service. Repeat the parameter for up to 256 services.'),
      prefix,
      env: Type.Optional(
        Type.Union([Type.Literal('*'), Name], { description: '`*` for all envs.' }),
      ),
      zone: FILTERS.zone,
      status: several(
        InstanceStatus,
        'Only instances with this status. Repeat the parameter to accept several statuses. Default: all.',
      ),
      tag: FILTERS.tag,
      version: FILTERS.version,
      ns: Optional.String('The path of the namespace; empty for the root.'),
      catalog: Optional.Boolean(
        'false: do not use the catalog. The list then has no namespaces, no properties of machines, and no machines that lack an agent.',
      ),
    }),
    answers: { 200: Type.Array(TargetGroup) },
    errors: ['namespace_not_found', 'unavailable'],
    example: { query: 'service=web' },
  },
} satisfies Routes
