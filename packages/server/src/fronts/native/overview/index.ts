/**
 * Reads of all services at once, for dashboards: a stream, and a search for instances.
 *
 * @module
 */

import { HEADERS, invalidArgument, originalName, type Instance } from '@rollcall/protocol'
import { getOrAdd, Slices } from '@rollcall/runtime'
import { type Instances, type ShownInstance } from '../../../operations/index.ts'
import type { Rights } from '../../../security/index.ts'
import { endStream, openEventStream, PREAMBLE } from '../../../http/event-stream.ts'
import { sizeOfStream } from '../../../http/waiters.ts'
import { whenGone } from '../../../http/when-gone.ts'
import { presentInstance } from '../../shared/answers/present-instance.ts'
import type { Routes } from '../../shared/front.ts'
import { mustAccept } from '../accepts.ts'
import { route, SENT } from '../../shared/declared-routes.ts'
import { Overview, type OverviewOptions } from './overview.ts'

const FOUND_MAX = 20
const OF_MACHINE_MAX = 1_000

export const overviewRoutes: Routes = async (app, options) => {
  const { node, readiness, waiters, clock } = options
  const overviews = new Map<Rights, Overview>()
  app.addHook('onRequest', async (request) => {
    readiness.check()
    mustAccept(request)
  })

  route(app, 'GET /overview', {
    exposeHeadRoute: false,
    config: { answers: ['text/event-stream'] },
    handle: (request, reply) => {
      const { raw } = reply
      const size = sizeOfStream(request.raw)
      const leave = waiters.enter(request.operations, (error) => endStream(raw, error), size)
      openEventStream(reply, { [HEADERS.node]: node })
      raw.write(PREAMBLE)
      const { operations } = request
      const { caller } = operations
      const overview = getOrAdd(overviews, caller.rights, () => new Overview({ operations, clock }))
      const viewer = overview.add(raw)
      whenGone(request.raw, raw, () => {
        leave()
        overview.viewers.delete(viewer)
        if (overview.viewers.size > 0) return
        overview.close()
        overviews.delete(caller.rights)
      })
      return SENT
    },
  })

  route(app, 'GET /instances', async ({ operations, query: { q, hostname } }) => {
    const source = { instances: operations.instances, clock }
    if (q !== undefined && hostname === undefined)
      return { instances: await find(source, containing(q), FOUND_MAX) }
    if (q !== undefined || hostname === undefined)
      throw invalidArgument('Give either the parameter "q" or the parameter "hostname".')
    const found = await find(source, onMachine(hostname), OF_MACHINE_MAX + 1)
    return { instances: found.slice(0, OF_MACHINE_MAX), more: found.length > OF_MACHINE_MAX }
  })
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
  for (const key of instances.serviceKeys().withGaps) {
    if (slices.isOver()) await slices.pause()
    if (!key) continue
    for (const shown of instances.snapshot(key).instances) {
      if (isSought(shown)) found.push(presentInstance(shown))
      if (found.length === limit) return found
      if (slices.isOver()) await slices.pause()
    }
  }
  return found
}
