/**
 * Reads of all services at once, for dashboards: a stream, and a search for instances.
 *
 * @module
 */

import { API_BASE, FoundInstances, HEADERS, Problem, type Instance } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { Slices, type Instances } from '../../../operations/index.ts'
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

const closed = { additionalProperties: false } as const
const FindQuery = Type.Object(
  {
    q: Type.String({
      minLength: 1,
      maxLength: 512,
      description: 'A part of an id, a hostname or an address, in any letter case.',
    }),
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
    summary: `Up to ${FOUND_MAX} instances of any service and env`,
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
    async ({ operations, query }) => ({
      instances: await find({ instances: operations.instances, clock }, query.q.toLowerCase()),
    }),
  )
}

async function find(
  { instances, clock }: { readonly instances: Instances } & Pick<OverviewOptions, 'clock'>,
  sought: string,
): Promise<Instance[]> {
  const matches = (text: string): boolean => text.toLowerCase().includes(sought)
  const found: Instance[] = []
  const slices = new Slices(clock)
  for (const key of instances.serviceKeys()) {
    for (const shown of instances.snapshot(key).instances) {
      const { hostname, addresses } = shown.record.content
      if (matches(shown.id) || matches(hostname) || addresses.some(matches))
        found.push(presentInstance(shown))
      if (found.length === FOUND_MAX) return found
      if (slices.isOver()) await slices.pause()
    }
  }
  return found
}
