/**
 * Transactions: compares and operations on several keys.
 *
 * @module
 */

import { base64Of, type TxnAnswer, type TxnBody } from '@rollcall/protocol'
import type { Txn, TxnCompare, TxnOperation, TxnResult } from '../../../operations/index.ts'
import { decodeBase64 } from '../../shared/base64.ts'
import { route } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import { commit } from '../catalog-reads.ts'

export const txnRoutes: Routes = async (app, { limits }) => {
  route(app, 'POST /txn', {
    bodyLimit: limits.catalogBodyMaxBytes,
    handle: async ({ operations: { catalog }, body }, reply) => {
      const answer = await commit(reply, (how) => catalog.txn(txnOf(body), how))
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
