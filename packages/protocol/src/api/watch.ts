import { Type } from 'typebox'
import { Key, Revision } from '../keys/kv.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FILTERS, several, withMetadata } from './filters.ts'
import { media, type Routes } from './route.ts'

export const WATCH_ROUTES = {
  'GET /watch': {
    id: 'watch',
    summary: 'Changes of services, keys and namespaces as server-sent events',
    description: `To watch \`key\` or \`kv\`, the caller needs \`read\` in \`keys\` instead. To watch \`ns\`, the caller needs \`read\` in \`namespaces\`. \`env\` and the instance filters apply to all watched services.
The stream lasts until one side closes the connection, and errors are returned only before the stream starts. Events: \`snapshot\`, \`change\`, \`kv-snapshot\`, \`kv\`, \`ns-snapshot\`, \`ns\`, \`resync\`, \`ping\`, \`bye\`.`,
    needs: 'read services',
    moreTags: ['kv', 'namespaces'],
    query: withMetadata({
      ...FILTERS,
      service: several(Name, 'The name of a service; repeat it for up to 256.'),
      key: several(Key, 'One key, without the keys that start with it. It need not exist.'),
      kv: several(
        Type.String(),
        'A key prefix. `kv` and `key` may be repeated, up to 16 times in total.',
      ),
      ns: several(
        Type.String(),
        'The path of a namespace, which is watched with all namespaces below it. Repeat the parameter for up to 16 paths.',
      ),
      env: Type.Optional(Name),
      after: Optional.String({
        minLength: 1,
        maxLength: 256,
        description:
          'The id of the last received event, to resume a watch. The header `Last-Event-ID` overrides it.',
      }),
      from: Optional.Like(
        Revision,
        'Start the stream after this revision of the catalog, without a snapshot. An event id overrides this parameter.',
      ),
    }),
    answers: { 200: media('text/event-stream', Type.String()) },
    errors: ['too_many_watchers', 'shutting_down', 'unavailable', 'namespace_not_found'],
    example: { query: 'service=web&service=api' },
  },
} satisfies Routes

export const OVERVIEW_ROUTES = {
  'GET /overview': {
    id: 'watchOverview',
    summary: 'A summary of all services, and the changes of the catalog, as server-sent events',
    description: `For dashboards. The stream combines changes that are close in time, and does not resume: each connection begins with all services.
A caller receives only the services and keys that it may read. \`leases\` and \`sessions\` are 0 unless it may read the area \`operator\`, and \`keys\` is 0 unless it may read that area or all keys.`,
    needs: 'nothing',
    answers: { 200: media('text/event-stream', Type.String()) },
    errors: ['too_many_watchers', 'shutting_down'],
  },
} satisfies Routes
