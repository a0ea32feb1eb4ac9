/**
 * Translates the named ports of Consul 1.22. Rollcall's Consul API has one port for each instance,
 * so the names become metadata, as in the copies of Kubernetes' pods. Pure.
 *
 * @module
 */

import { metadataOf, objectOf, stringIn, type SideEntry } from './side.ts'

export interface CopiedPorts extends Pick<SideEntry, 'metadata' | 'notice'> {
  readonly port: unknown
}

/** Returns the port and the metadata for the copy of a Consul service. Its own keys take precedence. */
export function portsOf(service: unknown): CopiedPorts {
  const { Service, Port, Ports, Meta } = objectOf(service)
  const name = JSON.stringify(stringIn(Service))
  const metadata = metadataOf(Meta)
  const named = Array.isArray(Ports) ? Ports.map(objectOf) : []
  const main = named.find((one) => one['Default'] === true) ?? named[0]
  if (!main) {
    const notice = `An instance of ${name} is listed without a port, so its copy has none. If it has named ports in Consul, give the mirror an agent of Consul 1.22 or later.`
    return { port: Port, metadata, ...(Port === 0 && { notice }) }
  }
  const pairs = named.map(
    (one) => [`port-${stringIn(one['Name'])}`, stringIn(one['Port'])] as const,
  )
  return {
    port: main['Port'],
    metadata: { ...Object.fromEntries(pairs), ...metadata },
    notice: `The service ${name} has named ports. Its copies have the default port, and each named port in the metadata "port-NAME".`,
  }
}
