/**
 * `/join`, with which the original's nodes join a cluster. Here, nodes join by themselves, so it only
 * checks that a node has joined.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { toOperate } from '../../operations/index.ts'
import { takeAsJson } from '../shared/requests/body-parsers.ts'
import { notACluster } from '../shared/separate-catalogs.ts'

const FIELDS = ['httpAddr', 'raftAddr', 'id']

/** Parses the body as JSON regardless of its content type, which the original misspells. */
export function addJoinRoute(api: FastifyInstance, clock: Clock): void {
  api.removeAllContentTypeParsers()
  takeAsJson(api, { types: '*', clock })

  api.post('/join', ({ body, operations }, reply) => {
    operations.demand('catalog.status', [toOperate('read')])
    const { catalog, catalogMembers } = operations
    const { id, httpAddr, raftAddr } = readJoin(body)
    if (!catalogMembers) throw notACluster(catalog)
    const { cluster } = catalog.status()
    if (cluster?.members.some(({ name }) => name === id) === true) return reply.send()
    const message = `Start the node with: raftd -id ${id} -haddr ${httpAddr} -raddr ${raftAddr} -join HOST:PORT DATA_DIR; HOST:PORT is the address of this node.`
    throw new RegistryError('member_not_found', message, { details: { id } })
  })
}

interface Join {
  readonly id: string
  readonly httpAddr: string
  readonly raftAddr: string
}

/** Throws `invalid_argument` unless the body has exactly these fields, each a string. */
function readJoin(body: unknown): Join {
  const given = typeof body === 'object' && body !== null ? Object.entries(body) : []
  const isJoin =
    given.length === FIELDS.length &&
    given.every(([name, value]) => FIELDS.includes(name) && typeof value === 'string')
  if (isJoin) return body as Join
  throw invalidArgument(`The body must be an object with the fields ${FIELDS.join(', ')}.`)
}
