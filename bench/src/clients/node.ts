/**
 * The node of this suite, and the calls that fill it.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { invariant } from '@rollcall/runtime'
import { Connection } from '../drivers/connections/connection.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { MEASURED_CORE } from '../suite/scenario.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { filled, JSON_TYPE, TOKEN, type Call } from './requests.ts'

export const SERVICE = `${API_BASE}/services/orders-{service}`
export const INSTANCE = `${SERVICE}/instances/i-{id}`
/** Longer than any run. */
export const TTL_MS = 3_600_000

/** Starts a command as a user does, with a token. */
export function startNode(command: string, args: readonly string[] = []): Promise<OurNode> {
  return startOurNode({ core: MEASURED_CORE, command, args, token: TOKEN, collects: false })
}

export function jsonCall(method: string, path: string, value: unknown): Call {
  return { method, path, body: { type: JSON_TYPE, text: JSON.stringify(value) } }
}

export function registration(ttlMs: number = TTL_MS): object {
  const metadata = { region: 'eu-west-1', shard: '{service}', commit: '9f8e7d6c5b4a' }
  return { addresses: ['http://10.0.3.17:8080'], version: '1.4.2', metadata, ttlMs }
}

/** Sends a call once for each number below `count`, and returns the bodies of the answers. */
export async function sendEach({ url }: OurNode, call: Call, count: number): Promise<string[]> {
  const { method, path, body } = call
  const headers = `Authorization: Bearer ${TOKEN}\r\nContent-Type: ${body?.type ?? JSON_TYPE}\r\n`
  const answers: string[] = []
  let next = 0
  const client = async () => {
    const connection = new Connection(url)
    for (let n = next++; n < count; n = next++) {
      const request = { method, path: filled(path, n), headers, body: filled(body?.text ?? '', n) }
      const answer = await connection.send(request)
      answers[n] = String(answer.body)
      invariant(answer.status < 300, `${method} ${request.path} was refused: ${answers[n]}`)
    }
    connection.close()
  }
  await Promise.all(Array.from({ length: CONNECTIONS }, client))
  return answers
}
