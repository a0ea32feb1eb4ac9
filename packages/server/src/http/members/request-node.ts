/**
 * Sends requests from one node to another, for example when a node joins a cluster.
 *
 * @module
 */

import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { RegistryError } from '@rollcall/protocol'
import { readUpTo, tryJson } from '@rollcall/runtime'
import { openRequest, requestFailureOf, type OtherNode } from './open-request.ts'

export interface NodeRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  /** Sent as JSON. */
  readonly body?: unknown
  /** The limit for the complete answer. */
  readonly timeoutMs?: number
}

export interface NodeAnswer {
  readonly status: number
  /** The body as JSON; undefined if it is empty. */
  readonly body: unknown
}

const TIMEOUT_MS = 10_000
const ANSWER_MAX_BYTES = 4 * 1_024 * 1_024

/**
 * Sends a request and returns the answer, whatever its status. Throws `unavailable` if there is no
 * valid answer; the other node may have executed the request all the same.
 */
export async function requestNode(node: OtherNode, request: NodeRequest): Promise<NodeAnswer> {
  const { method, path, body, timeoutMs = TIMEOUT_MS } = request
  const signal = AbortSignal.timeout(timeoutMs)
  try {
    const text = body === undefined ? undefined : JSON.stringify(body)
    const headers = text === undefined ? {} : { 'content-type': 'application/json' }
    const sent = openRequest(node, path, { method, headers, signal }).end(text)
    const [answer] = (await once(sent, 'response')) as [IncomingMessage]
    return { status: answer.statusCode ?? 0, body: await readJson(answer) }
  } catch (error) {
    const { address } = node
    const reason = signal.aborted
      ? `it did not answer within ${timeoutMs} ms`
      : requestFailureOf(error)
    const message = `The node at ${address} is not available: ${reason}.`
    throw new RegistryError('unavailable', message, { details: { address }, cause: error })
  }
}

async function readJson(answer: IncomingMessage): Promise<unknown> {
  const body = await readUpTo(answer, ANSWER_MAX_BYTES, () => new Error('its answer is too large'))
  if (body.length === 0) return undefined
  const value = tryJson(body.toString())
  if (value === undefined) throw new Error('its answer is not JSON; check the address')
  return value
}
