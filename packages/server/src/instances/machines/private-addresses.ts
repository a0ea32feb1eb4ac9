/**
 * Decides whether containers on other hosts may have the same address as an agent. Nothing else in a
 * node knows the address ranges of container runtimes. Pure.
 *
 * @module
 */

export interface AddressUse {
  /** Whether the agent says that it is not in a container. Agents before 0.9.0 never do. */
  readonly isOutsideContainer: boolean
  /** The addresses that the agent reports. */
  readonly addresses: readonly string[]
  /** The source address of the agent's requests. */
  readonly agentSource: string
  /** The source address of the request that registered the address; empty if unknown. */
  readonly source: string
}

/** Stands for the source of all requests from the machine of a node. */
export const LOOPBACK_SOURCE = 'localhost'
/** Matches the network part. Docker takes networks from 172.16.0.0/12, but so do many data centres. */
const CONTAINER_POOL = /^(?:172\.(?:1[6-9]|2\d|3[01])|10\.88)\.(?=0\.)/

/**
 * Whether an address is in the default network of Docker or Podman, which is the same on every
 * machine.
 */
export function isDefaultContainerIp(ip: string): boolean {
  return /^(?:172\.17|10\.88)\.0\.\d+$/.test(ip)
}

/** Whether an address is in a network that Docker or Podman creates, also for a Compose project. */
export function isUsualContainerIp(ip: string): boolean {
  return CONTAINER_POOL.test(ip)
}

/**
 * Whether an agent's address is that of a container behind its host's NAT. The requests of such a
 * container arrive with the address of the host, unless the node runs on that host.
 */
export function isPrivate(ip: string, use: AddressUse): boolean {
  const { isOutsideContainer, addresses, agentSource, source } = use
  const [network] = CONTAINER_POOL.exec(ip) ?? []
  if (network === undefined || isOutsideContainer) return false
  const isNeighbour = (one: string): boolean => one !== ip && one.startsWith(network)
  const isDirect = addresses.includes(agentSource)
  if (isDefaultContainerIp(ip)) {
    // Docker's proxy passes on the requests of other hosts with the address of the bridge.
    const isFromNetwork = source === agentSource || (isNeighbour(source) && !source.endsWith('.1'))
    return !(isDirect && isFromNetwork)
  }
  if (isDirect || agentSource === LOOPBACK_SOURCE || source === agentSource || source === '')
    return false
  // A proxy in a data centre with such addresses is in the same network.
  return ![agentSource, source].some(isNeighbour)
}
