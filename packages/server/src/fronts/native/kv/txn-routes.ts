/**
 * Transactions: compares and operations on several keys.
 *
 * @module
 */

import type { TxnAnswer, TxnBody } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import type { Txn, TxnCompare, TxnOperation, TxnResult } from '../../../operations/index.ts'
import { base64Of, decodeBase64 } from '../../shared/base64.ts'
import { route } from '../../shared/declared-routes.ts'
import { idempotencyOf } from '../idempotency-key.ts'
import { tellWritten } from '../catalog-reads.ts'
import type { NativeOptions } from '../options.ts'

export const txnRoutes: FastifyPluginAsync<NativeOptions> = async (app, { limits }) => {
  route(app, 'POST /txn', {
    bodyLimit: limits.catalogBodyMaxBytes,
    handle: async (request, reply) => {
      const { catalog } = request.operations
      const idempotency = idempotencyOf(request)
      const answer = await catalog.txn(txnOf(request.body), { idempotency })
      tellWritten(reply, answer)
      const { succeeded, revision, results } = answer
      return { succeeded, revision, results: results.map(presentResult) }
    },
  })
}

function txnOf({ compares = [], then = [], otherwise = [] }: TxnBody): Txn {
  const operations = (branch: 'then' | 'otherwise', all: NonNullable<TxnBody['then']>) =>
    all.map((operation, at) => operationOf(operation, `body.${branch}.${at}.put.valueBase64`))
  return {
    compares: compares.map((compare, at) => compareOf(compare, `body.compares.${at}.valueBase64`)),
    then: operations('then', then),
    otherwise: operations('otherwise', otherwise),
  }
}

function compareOf(
  compare: NonNullable<TxnBody['compares']>[number],
  valueField: string,
): TxnCompare {
  if (!('valueBase64' in compare)) return compare
  return { key: compare.key, value: decodeBase64(compare.valueBase64, valueField) }
}

function operationOf(
  operation: NonNullable<TxnBody['then']>[number],
  valueField: string,
): TxnOperation {
  if (!('put' in operation)) return operation
  const { valueBase64, ...put } = operation.put
  return { put: { ...put, value: decodeBase64(valueBase64, valueField) } }
}

function presentResult(result: TxnResult): TxnAnswer['results'][number] {
  if (!('get' in result)) return result
  if (!result.get) return { get: null }
  const { value, modRevision } = result.get
  return { get: { valueBase64: base64Of(value), modRevision } }
}
