/**
 * A Eureka client registers its host name as its address, and its IP address in a field that only
 * Eureka's protocol shows. An endpoint in Kubernetes needs the IP address.
 *
 * @module
 */

import { isIP } from 'node:net'
import { inBrackets, originalName, withoutBrackets, type Instance } from '@rollcall/protocol'
import { fieldOf, itemsOf, tryJson } from '@rollcall/runtime'
import { segmentOf, type Endpoint } from '../endpoint.ts'
import { stringIn } from '../side.ts'

const HOST = /(?<=:\/\/)(?:\[.*?\]|[^:/]+)/

/** Replaces the host name in the addresses of each Eureka instance with its `ipAddr`. */
export async function withEurekaIps(
  instances: readonly Instance[],
  endpoint: Endpoint,
): Promise<readonly Instance[]> {
  const first = instances.find(lacksIp)
  if (!first) return instances
  const app = segmentOf(originalName(first.service))
  const answer = await endpoint.send('GET', `/eureka/apps/${app}`)
  const registered = itemsOf(fieldOf(tryJson(answer.text), 'application', 'instance'))
  const ipsBy = (field: string): Map<unknown, string> =>
    new Map(registered.map((one) => [fieldOf(one, field), stringIn(fieldOf(one, 'ipAddr'))]))
  const byId = ipsBy('instanceId')
  const byHostName = ipsBy('hostName')
  return instances.map((instance) => {
    const { id, hostname, addresses } = instance
    const ip = byId.get(originalName(id)) ?? byHostName.get(hostname) ?? ''
    if (!lacksIp(instance) || isIP(ip) === 0) return instance
    return { ...instance, addresses: addresses.map((one) => one.replace(HOST, inBrackets(ip))) }
  })
}

function lacksIp({ protocol, addresses: [address = ''] }: Instance): boolean {
  return protocol === 'eureka' && isIP(withoutBrackets(HOST.exec(address)?.[0] ?? '')) === 0
}
