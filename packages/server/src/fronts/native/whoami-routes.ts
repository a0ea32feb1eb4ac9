/**
 * Tells a caller who it is and what it may do. This needs no right, and no node that is ready.
 *
 * @module
 */

import { Identity, Problem } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'

const SCHEMA = {
  operationId: 'whoami',
  summary: 'The principal of the caller, and its rules',
  tags: ['cluster'],
  querystring: Type.Object({}, { additionalProperties: false }),
  response: { 200: Identity, '4xx': Problem },
}

export function addWhoami(app: FastifyInstance): void {
  app.get('/whoami', { schema: SCHEMA }, ({ operations }): Identity => {
    const { principal, by, address = null, rights } = operations.caller
    return { principal, by, address, allRights: rights.isAll, rules: [...rights.rules] }
  })
}
