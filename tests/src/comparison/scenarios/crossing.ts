/**
 * Registers each shape of instance in each way of the crossing tests, and reads it everywhere.
 *
 * @module
 */

import {
  API_BASE,
  type SentinelApp,
  type SentinelAppList,
  type ServiceList,
  type ServiceView,
} from '@rollcall/protocol'
import type { Client } from '../../crossing/node.ts'
import { SHAPES, WAYS_IN, type Shape, type ShapeName } from '../../crossing/ways-in.ts'
import type { Scenario, Subject } from '../recording.ts'
import { readsOf, recordReads } from './reads.ts'

/** The service in which a node registers itself. */
const OWN_SERVICE = 'infra.discovery'

export const CROSSING: Scenario = {
  name: 'crossing',
  async run(recording) {
    const node = await recording.startNode()
    for (const [wayName, way] of Object.entries(WAYS_IN)) {
      for (const [shapeName, shape] of Object.entries<Shape>(SHAPES)) {
        if (way.lacks.includes(shapeName as ShapeName)) continue
        const step = `${wayName}, ${shapeName}`
        const { env = 'default', service = shape.asked ?? shape.name } = way
        await way.register(clientOf(node, step), shape)
        await recordReads(node, step, readsOf(service, env))
        await removeSentinelMachines(node)
        await cancelAll(node, env)
      }
    }
  },
}

/** Returns a client for the crossing tests' calls, which records each answer. */
export function clientOf(node: Subject, label: string): Client {
  return async (line, call) => {
    const { status, headers, body } = await node.recordValid(label, { line, ...call })
    return { status: Number(status), headers, text: JSON.stringify(body) }
  }
}

/** A cancel would keep the record that a node writes for each machine every few seconds. */
async function removeSentinelMachines(node: Subject): Promise<void> {
  const list = await node.send({ line: `GET ${API_BASE}/sentinel/apps` })
  for (const { app } of (list.body as unknown as SentinelAppList).apps) {
    const path = `${API_BASE}/sentinel/apps/${encodeURIComponent(app)}`
    const view = await node.send({ line: `GET ${path}` })
    for (const { id } of (view.body as unknown as SentinelApp).machines)
      await node.send({ line: `DELETE ${path}/machines/${encodeURIComponent(id)}` })
  }
}

async function cancelAll(node: Subject, env: string): Promise<void> {
  const list = await node.send({ line: `GET ${API_BASE}/services?env=${env}` })
  for (const { service } of (list.body as unknown as ServiceList).services) {
    if (service === OWN_SERVICE) continue
    const path = `${API_BASE}/services/${encodeURIComponent(service)}`
    const view = await node.send({ line: `GET ${path}?env=${env}` })
    for (const { id, zone } of (view.body as unknown as ServiceView).instances) {
      const line = `DELETE ${path}/instances/${encodeURIComponent(id)}?env=${env}&zone=${zone}`
      await node.send({ line })
    }
  }
}
