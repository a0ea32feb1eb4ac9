/**
 * Recognizes the instances that an agent has discovered by their listening sockets.
 *
 * @module
 */

/** A rule of the agent gives a listener this tag to list it beside the program's own registration. */
export const KEEP_LISTED_TAG = 'keep-listed'

/** If a process has several ports in one service, this metadata key of each instance lists them. */
export const PORTS_METADATA_KEY = 'rollcall.ports'

/** Accompanies `PORTS_METADATA_KEY`, with a `PortRole`. Agents up to release 0.7.0 do not send it. */
export const PORT_ROLE_METADATA_KEY = 'rollcall.port-role'

/**
 * `named`: the listener's rule has the condition `port`. `auxiliary`: it has not, and a registration
 * has displaced another port of the process. `unnamed`: neither.
 */
export type PortRole = 'named' | 'unnamed' | 'auxiliary'

/**
 * The metadata key of a machine that lists its host-only bridges, such as `172.17.0.1/16`, separated
 * by commas. Their addresses are also in `addresses`, but do not lead to it from other machines.
 */
export const BRIDGES_METADATA_KEY = 'rollcall.bridges'

/**
 * The metadata key of a listener or a machine that lists the IP addresses which lead to it, but which
 * its agent does not offer to callers. A machine has them in `addresses` too.
 */
export const UNOFFERED_METADATA_KEY = 'rollcall.unoffered'

/**
 * A machine has this metadata key if its agent may offer addresses that callers cannot reach. Without
 * the option `--networks`, it lists several networks, such as `10.0.0.1/24,10.9.0.1/24`. If that
 * option matches no address, it is `NO_CHOSEN_NETWORK`.
 */
export const NETWORKS_METADATA_KEY = 'rollcall.networks'
export const NO_CHOSEN_NETWORK = 'unmatched'

/** The metadata key of a machine in which an agent leaves its displaced listeners for the next agent. */
export const DISPLACED_METADATA_KEY = 'rollcall.displaced'

/**
 * A machine has this metadata key, with a `RestartNeed`, only while its agent runs files that an
 * update has replaced.
 */
export const RESTART_METADATA_KEY = 'rollcall.restart'

/**
 * The metadata key in which an agent says whether it runs in a container with its own network:
 * `true` or `false`. A machine lacks the key if its agent cannot tell, or is older than 0.9.0.
 */
export const CONTAINER_METADATA_KEY = 'rollcall.container'

/** `pending` during the time that a rolling upgrade may take, and `overdue` afterwards. */
export type RestartNeed = 'pending' | 'overdue'

/**
 * Until `rollcall register` has registered the program that it runs, its process title is this text
 * followed by the service. An agent must not list the program meanwhile, since its check may fail.
 */
export const STARTING_TITLE = 'rollcall: starting '

/**
 * A node starts its member of etcd with this option, by which an agent recognizes the process. The
 * member's only TCP port is the raft port, which serves no clients.
 */
export const MEMBER_ARGUMENT = 'listen-client-urls=unix://private:1'

interface Labels {
  readonly tags?: readonly string[] | undefined
  readonly metadata?: Readonly<Record<string, string>> | undefined
}

/** Whether an agent of any release has registered this instance for a listening socket. */
export function isAgentListener({ tags, metadata }: Labels): boolean {
  return tags?.includes('agent') === true && metadata?.['bind'] !== undefined
}

/** Whether an instance is only discovered, and so gives way to a registration of its program. */
export function isDiscovered(labels: Labels): boolean {
  return isAgentListener(labels) && labels.tags?.includes(KEEP_LISTED_TAG) !== true
}

/** The names that Docker, Podman, libvirt, LXC, LXD and Incus give to their private bridges. */
const CONTAINER_BRIDGE =
  /^(?:docker_gwbridge|br-[\da-f]{12}|(?:docker|(?:cni-)?podman|virbr|lxcbr|lxdbr|incusbr)\d+)$/

/** Whether a network interface has the name of a bridge for local containers or virtual machines. */
export function isContainerBridgeName(name: string): boolean {
  return CONTAINER_BRIDGE.test(name)
}
