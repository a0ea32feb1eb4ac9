/**
 * What the mirror learns from the service in which Rollcall's nodes register.
 *
 * @module
 */

import { API_BASE, DISCOVERY_SERVICE } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { Endpoint } from './endpoint.ts'
import { objectOf, stringIn } from './side.ts'

export interface Nodes {
  readonly env: string
  /** Changes when a node restarts, which may happen between two readings. */
  readonly starts: string
}

export async function readNodes(endpoint: Endpoint): Promise<Nodes> {
  const answer = await endpoint.send('GET', `${API_BASE}/services/${DISCOVERY_SERVICE}`)
  // The service does not exist until a node has registered.
  if (answer.status !== 200 && answer.status !== 404) throw endpoint.unavailable(answer)
  const { env, instances } = objectOf(tryJson(answer.text))
  const starts = [instances].flat().map((node) => stringIn(objectOf(node)['registeredAt']))
  return { env: stringIn(env), starts: starts.sort().join() }
}
