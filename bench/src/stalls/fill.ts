/**
 * The content of the node in this suite, and the requests that write it.
 *
 * @module
 */

import { API_BASE, LIMITS } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { VALUE_BYTES } from '../catalog/workload.ts'
import { ask } from '../clients/contest.ts'
import { jsonCall, TTL_MS } from '../clients/node.ts'
import { requestOf, type Call } from '../clients/requests.ts'
import { idOf, registrationOf, serviceOf, type Workload } from '../instances/workload.ts'
import type { OurNode } from '../tools/our-node.ts'

export interface Size {
  readonly instances: number
  readonly services: number
  readonly keys: number
}

const KEYS_EACH_FOLDER = 10
const KEYS_EACH_TXN = 500
const SENDERS = 2

export function workloadOf({ services }: Size): Workload {
  return { prefix: 'orders', services, ttlMs: TTL_MS }
}

/** Registers as many instances as one request may have, from number `first`. */
export function bulkRegistration(size: Size, first: number): Call {
  const workload = workloadOf(size)
  const instances = Array.from({ length: LIMITS.registrationsMax }, (_, at) => ({
    service: serviceOf(workload, first + at),
    id: idOf(first + at),
    ...(JSON.parse(registrationOf(workload, first + at)) as object),
  }))
  return jsonCall('PUT', `${API_BASE}/instances`, { instances })
}

export async function fill(node: OurNode, size: Size): Promise<void> {
  const send = async (count: number, step: number, callOf: (first: number) => Call) => {
    let next = 0
    const sender = async (): Promise<void> => {
      while (next < count) await ask(node, requestOf('SDK', callOf((next += step) - step)), 0)
    }
    await Promise.all(Array.from({ length: SENDERS }, sender))
  }
  await send(size.instances, LIMITS.registrationsMax, (first) => bulkRegistration(size, first))
  await send(size.keys, KEYS_EACH_TXN, puts)
  const instances = await node.sample('rollcall_instances')
  const keys = await node.sample('rollcall_catalog_keys')
  const isFull = instances >= size.instances && keys >= size.keys
  invariant(isFull, `The node has only ${instances} instances and ${keys} keys.`)
}

function puts(first: number): Call {
  const valueBase64 = Buffer.alloc(VALUE_BYTES, 'x').toString('base64')
  const then = Array.from({ length: KEYS_EACH_TXN }, (_, at) => {
    const key = `config/orders-${Math.floor((first + at) / KEYS_EACH_FOLDER)}/entry-${first + at}`
    return { put: { key, valueBase64 } }
  })
  return jsonCall('POST', `${API_BASE}/txn`, { then })
}
