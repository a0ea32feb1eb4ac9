/**
 * Finds out whether the agent runs in a container with its own network. The nodes trust an address
 * such as 172.17.0.2 if the answer is no, so that answer needs positive evidence.
 *
 * @module
 */

import type { ProcReader } from './proc-reader.ts'

export interface SystemFiles {
  readonly proc: Pick<ProcReader, 'link' | 'names'>
  /** Reads paths relative to the root directory, `/`. */
  readonly root: Pick<ProcReader, 'kind'>
}

/** Linux gives its initial PID namespace a fixed number. */
const INITIAL_PID_NAMESPACE = 'pid:[4026531836]'

/**
 * Settings that Linux shows only in its initial network namespace. The number of that namespace
 * cannot identify it, since only recent kernels fix the number. All settings must exist, in case a
 * later kernel shows one of them in every namespace.
 */
const GLOBAL_SETTINGS = ['netdev_max_backlog', 'netdev_budget', 'dev_weight']

/** The files that Docker, Podman, and systemd in any container create. */
const MARKERS = ['.dockerenv', 'run/.containerenv', 'run/systemd/container']

/**
 * Whether the agent runs in a container with its own network. Returns undefined if the evidence is
 * missing or mixed. That includes a container on the host's network, which looks the same as a
 * container in its own virtual machine, as with Kata. Needs no privileges, and reads nothing about
 * other processes, which `hidepid` would hide.
 */
export function isInContainer({ proc, root }: SystemFiles): boolean | undefined {
  const settings = proc.names('sys/net/core')
  const pidNamespace = proc.link('self/ns/pid')
  if (settings === undefined || pidNamespace === undefined) return undefined
  const hasOwnNetwork = !GLOBAL_SETTINGS.every((name) => settings.includes(name))
  const isContained =
    pidNamespace !== INITIAL_PID_NAMESPACE || MARKERS.some((path) => root.kind(path) !== undefined)
  return hasOwnNetwork === isContained ? isContained : undefined
}
