import type { NodeObservations } from '@rollcall/protocol'
import { parseListenAddress, type Config } from '../../config/index.ts'

/** Returns where the node is configured to listen for DNS queries and for Nacos clients. */
export function clientPortsOf(config: Config): NonNullable<NodeObservations['clientPorts']> {
  const dns = parseListenAddress(config.dns ?? '')
  const nacosGrpc = parseListenAddress(config.nacosGrpc ?? '')
  const [domain = config.rootName] = config.dnsDomain
  return { ...(dns && { dns: { ...dns, domain } }), ...(nacosGrpc && { nacosGrpc }) }
}
