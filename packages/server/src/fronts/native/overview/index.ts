/**
 * Reads of all services at once, for dashboards: a stream, and a search for instances.
 *
 * @module
 */

import {
  API_BASE,
  FoundInstances,
  HEADERS,
  invalidArgument,
  LIMITS,
  originalName,
  Problem,
  type Instance,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { Slices, type Instances, type ShownInstance } from '../../../operations/index.ts'
import type { Rights } from '../../../security/index.ts'
import { BYE, openEventStream, PREAMBLE } from '../../../http/event-stream.ts'
import type { Readiness } from '../../../http/readiness.ts'
import type { Waiters } from '../../../http/waiters.ts'
import { whenGone } from '../../../http/when-gone.ts'
import { presentInstance } from '../../shared/present-instance.ts'
import { mustAccept } from '../../shared/accepts.ts'
import { Overview, type OverviewOptions } from './overview.ts'

export interface OverviewRoutesOptions extends Pick<OverviewOptions, 'clock'> {
  readonly node: string
  readonly readiness: Readiness
  readonly waiters: Waiters
}

const FOUND_MAX = 20
const OF_MACHINE_MAX = 1_000

const closed = { additionalProperties: false } as const
const FindQuery = Type.Object(
  {
    q: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 512,
        description: 'A part of an id, a hostname or an address, in any letter case.',
      }),
    ),
    hostname: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: LIMITS.hostnameMaxLength,
        description: `Instead of \`q\`: a whole hostname, in any letter case. Finds up to ${OF_MACHINE_MAX} instances.`,
      }),
    ),
  },
  closed,
)
const SCHEMAS = {
  follow: {
    operationId: 'watchOverview',
    summary: 'All services in brief, and what changes in the catalog, as server-sent events',
    tags: ['services'],
    querystring: Type.Object({}, closed),
    response: {
      200: { content: { 'text/event-stream': { schema: Type.String() } } },
      '4xx': Problem,
    },
  },
  find: {
    operationId: 'findInstances',
    summary: `Up to ${FOUND_MAX} instances of any service and env, or those of a machine`,
    tags: ['instances'],
    querystring: FindQuery,
    response: { 200: FoundInstances, '4xx': Problem },
  },
}

export const overviewRoutes: FastifyPluginAsync<OverviewRoutesOptions> = async (app, options) => {
  const { node, readiness, waiters, clock } = options
  const overviews = new Map<Rights, Overview>()
  app.addHook('onRequest', async (request) => {
    readiness.check()
    mustAccept(request)
  })

  app.get(
    `${API_BASE}/overview`,
    { schema: SCHEMAS.follow, exposeHeadRoute: false, config: { answers: ['text/event-stream'] } },
    (request, reply) => {
      const { raw } = reply
      const leave = waiters.enter(() => raw.end(BYE))
      openEventStream(reply, { [HEADERS.node]: node })
      raw.write(PREAMBLE)
      const { operations } = request
      const { caller } = operations
      const overview = overviews.get(caller.rights) ?? new Overview({ operations, clock })
      overviews.set(caller.rights, overview)
      const viewer = overview.add(raw)
      whenGone(request.raw, raw, () => {
        leave()
        overview.viewers.delete(viewer)
        if (overview.viewers.size > 0) return
        overview.close()
        overviews.delete(caller.rights)
      })
    },
  )

  app.get<{ Querystring: Static<typeof FindQuery> }>(
    `${API_BASE}/instances`,
    { schema: SCHEMAS.find },
    async ({ operations, query: { q, hostname } }): Promise<FoundInstances> => {
      const source = { instances: operations.instances, clock }
      if (q !== undefined && hostname === undefined)
        return { instances: await find(source, containing(q), FOUND_MAX) }
      if (q !== undefined || hostname === undefined)
        throw invalidArgument('Give either the parameter "q" or the parameter "hostname".')
      const found = await find(source, onMachine(hostname), OF_MACHINE_MAX + 1)
      return { instances: found.slice(0, OF_MACHINE_MAX), more: found.length > OF_MACHINE_MAX }
    },
  )
}

type Test = (shown: ShownInstance) => boolean

function containing(part: string): Test {
  const sought = part.toLowerCase()
  const matches = (text: string): boolean => text.toLowerCase().includes(sought)
  return ({ id, record: { content } }) =>
    matches(id) ||
    matches(originalName(id)) ||
    matches(content.hostname) ||
    content.addresses.some(matches)
}

function onMachine(hostname: string): Test {
  const sought = hostname.toLowerCase()
  return ({ record }) => record.content.hostname.toLowerCase() === sought
}

async function find(
  { instances, clock }: { readonly instances: Instances } & Pick<OverviewOptions, 'clock'>,
  isSought: Test,
  limit: number,
): Promise<Instance[]> {
  const found: Instance[] = []
  const slices = new Slices(clock)
  for (const key of instances.serviceKeys()) {
    for (const shown of instances.snapshot(key).instances) {
      if (isSought(shown)) found.push(presentInstance(shown))
      if (found.length === limit) return found
      if (slices.isOver()) await slices.pause()
    }
  }
  return found
}
