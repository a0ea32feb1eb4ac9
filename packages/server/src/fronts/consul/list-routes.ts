/**
 * The reads of the catalog and of the health API.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { pause } from '@rollcall/runtime'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { declareFrequent, sendPlain, type PlainRequest } from '../../http/frequent-calls.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import { nameIn } from '../shared/foreign-names.ts'
import { acceptsGzip } from '../shared/gzip.ts'
import { agentNamed } from './agent.ts'
import { indexedAnswer } from './answers.ts'
import { answerBlocking, type Reading } from './blocking.ts'
import { place, type ListState } from './content-index.ts'
import { LIST_KINDS, type ListPath } from './list-forms.ts'
import { Lists, toList, type Wanted } from './lists.ts'
import { HIDDEN, type ConsulOptions } from './options.ts'
import { Query } from './query.ts'

/** A caller without rights takes none of the places of watchers, so its wait is short. */
export const BLIND_WAIT_MS = 2_000
const NO_SERVICES = { ...indexedAnswer(1, '{}'), isShared: true }

interface Named {
  readonly Params: { readonly '*'?: string }
}

interface Asked extends Wanted {
  readonly query: Query
  readonly takesGzip: boolean
}

export function addListRoutes(api: FastifyInstance, options: ConsulOptions): void {
  const lists = new Lists(options.clock)

  for (const path of Object.keys(LIST_KINDS) as ListPath[]) {
    const isBlind = ({ operations }: PlainRequest): boolean =>
      path === '/catalog/services' && !operations.caller.rights.allows(toList(operations))
    declareFrequent<Named>(api, {
      method: 'GET',
      url: LIST_KINDS[path].names ? `${path}/*` : path,
      schema: HIDDEN,
      handle(request) {
        const asked = askedIn(request, path)
        if (isBlind(request)) return asked.query.index === 0 ? NO_SERVICES : undefined
        if (asked.query.index > 0 && lists.restMsOf(asked) > 0) return undefined
        const reading = readerOf(lists, asked)()
        return reading.since === 'changed' ? reading.answer : undefined
      },
      async otherwise(request, reply) {
        const asked = askedIn(request, path)
        const { index, waitMs } = asked.query
        const restMs = Math.min(waitMs, isBlind(request) ? BLIND_WAIT_MS : lists.restMsOf(asked))
        if (restMs > 0) await delayAnswer(reply, options, restMs)
        if (isBlind(request)) return sendPlain(reply, NO_SERVICES)
        return answerBlocking(reply, options, {
          query: { index, waitMs: waitMs - restMs },
          read: readerOf(lists, asked),
          listen: (wake) => request.operations.instances.names.listen(asked.service, wake),
        })
      },
    })
  }
}

/** As in Consul, only the lists of the instances of a service know `tag`, and one of them `passing`. */
function askedIn(request: PlainRequest<Named>, path: ListPath): Asked {
  const query = new Query(request)
  const { names } = LIST_KINDS[path]
  const name = request.params['*'] ?? ''
  if (names && name === '') throw invalidArgument(`Missing ${names} name; add it to the path.`)
  const selection = {
    path,
    name,
    tags: path.endsWith('/service') ? query.all('tag') : [],
    isPassing: path === '/health/service' && query.flag('passing'),
    nodeMeta: names === 'node' ? [] : query.all('node-meta'),
    filter: query.text('filter'),
    near: query.text('near'),
    agent: names === 'node' ? agentNamed(request, name) : undefined,
  }
  const service = names === 'service' ? nameIn('The name of the service', name) : undefined
  const { operations } = request
  return { operations, selection, service, query, takesGzip: acceptsGzip(request) }
}

function readerOf(lists: Lists, asked: Asked): () => Reading {
  const { operations, query, service, takesGzip } = asked
  /** The state that the client has, once this request has seen it. */
  let known: ListState | undefined
  return () => {
    const list = lists.get(asked)
    const { since, index } = place(
      query.index,
      list.state,
      known && known.digest !== list.state.digest,
    )
    if (since === 'same') known = list.state
    else {
      // A client that asks for one service without an index may have nothing else to call.
      const isUseful = query.index === 0 && service !== undefined && !list.isEmpty
      if (!isUseful) checkComplete(operations.instances.gapToPeers)
    }
    return {
      since,
      get answer() {
        return list.answer(index, takesGzip)
      },
    }
  }
}

/** Clients keep their list after an error. */
function checkComplete(gap: string | undefined): void {
  if (gap === undefined) return
  const message = `This node may lack instances, because it is ${gap}; ask another node, or try again.`
  throw new RegistryError('unavailable', message, { details: { reason: gap } })
}

function delayAnswer(reply: FastifyReply, { clock }: ConsulOptions, ms: number): Promise<void> {
  waitOnPurpose(reply.raw)
  return pause(clock, ms)
}
