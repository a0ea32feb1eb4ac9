/**
 * Two linked zones with the default policy for sites, and the data centres that Consul clients see.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'
import { freeNacosPorts } from '@rollcall/runtime/testing'
import { isList, isObject, valueAt } from '../judge/answer.ts'
import type { Recording, Scenario, Subject } from '../recording.ts'
import { readsOf, recordReads } from './reads.ts'

const CONSUL_READS = [
  'kv/config',
  'status/leader',
  'session/list',
  'catalog/services',
  'catalog/nodes',
  'catalog/service/db',
  'health/service/db',
]

export const ZONES: Scenario = {
  name: 'zones',
  async run(recording) {
    const east = await startLinkedZones(recording)
    await east.recordValid('write a key', { line: 'PUT /v1/kv/config', body: 'v' })
    for (const line of ['GET /v1/catalog/datacenters', 'GET /v1/agent/self']) {
      await east.recordValid(line, { line })
    }
    for (const name of ['dc1', 'east', 'west', 'unknown']) {
      const lines = [
        ...CONSUL_READS.map((path) => `GET /v1/${path}?dc=${name}`),
        `DNS A db.service.${name}.consul`,
        `DNS A db.service.${name}.zone.rollcall`,
      ]
      for (const line of lines) await east.record(line, { line })
    }
    await recordReads(east, 'an instance in each zone', readsOf('db'))
  },
}

/** Returns the node of the east, once it has the instance of the west. */
async function startLinkedZones(recording: Recording): Promise<Subject> {
  const [eastPorts, westPorts] = [await freeNacosPorts(), await freeNacosPorts()]
  const [eastAddress, westAddress] = [`127.0.0.1:${eastPorts.http}`, `127.0.0.1:${westPorts.http}`]
  const east = await recording.startNode({
    ports: eastPorts,
    args: ['--zone=east'],
    reachable: [westAddress],
  })
  const west = await recording.startNode({
    ports: westPorts,
    args: ['--zone=west', `--peers=${eastAddress}`],
    reachable: [eastAddress],
  })
  for (const [index, node] of [east, west].entries()) {
    const body = { addresses: [`tcp://10.0.${index}.1:5432`] }
    await node.send({ line: `PUT ${API_BASE}/services/db/instances/db-${index}`, body })
  }
  await east.until('the zones are linked', `GET ${API_BASE}/services/db`, ({ body }) => {
    const instances = valueAt(body, 'instances')
    const isReachable = (instance: unknown) => isObject(instance) && !instance['unreachableSince']
    return isList(instances) && instances.filter(isReachable).length === 2
  })
  return east
}
