/**
 * Finds the systemd unit and the container of a process in `/proc/<pid>/cgroup`, and reads
 * container names from the files of the container runtimes. The agent does not use a runtime's
 * socket, because access to that socket would give it control over the machine.
 *
 * @module
 */

import { fieldOf, itemsOf, tryJson } from '@rollcall/runtime'
import type { ProcReader } from './proc-reader.ts'

/** The container of a process. */
export interface Container {
  /** 64 hexadecimal digits. */
  readonly id: string
  readonly name?: string
}

const DOCKER = 'lib/docker/containers'
const PODMAN = 'lib/containers/storage/overlay-containers/containers.json'
/** The kubelet has a link `POD_NAMESPACE_CONTAINER-ID.log` here for each container. */
const KUBERNETES = 'log/containers'

const FILE_MAX_BYTES = 4 * 2 ** 20

/**
 * Returns the container with this id, with its name if that is readable. `state` reads below
 * `/var`.
 */
export function containerOf(state: ProcReader, id: string): Container {
  const name =
    kubernetesName(state, id) ?? dockerName(dockerRecord(state, id)) ?? podmanName(state, id)
  return { id, ...(name !== undefined && { name }) }
}

/** Returns the running Docker container that has the given IP address. */
export function containerAt(state: ProcReader, address: string): Container | undefined {
  for (const id of state.names(DOCKER) ?? []) {
    const record = dockerRecord(state, id)
    const hasAddress = itemsOf(fieldOf(record, 'NetworkSettings', 'Networks')).some((network) =>
      ['IPAddress', 'GlobalIPv6Address'].some((key) => fieldOf(network, key) === address),
    )
    if (!hasAddress || fieldOf(record, 'State', 'Running') !== true) continue
    const name = dockerName(record)
    return { id, ...(name !== undefined && { name }) }
  }
  return undefined
}

function dockerRecord(state: ProcReader, id: string): unknown {
  return tryJson(state.head(`${DOCKER}/${id}/config.v2.json`, FILE_MAX_BYTES))
}

function dockerName(record: unknown): string | undefined {
  const name = fieldOf(record, 'Name')
  return typeof name === 'string' ? name.replace(/^\//, '') : undefined
}

function podmanName(state: ProcReader, id: string): string | undefined {
  const all = itemsOf(tryJson(state.head(PODMAN, FILE_MAX_BYTES)))
  const name = fieldOf(
    all.find((record) => fieldOf(record, 'id') === id),
    'names',
    '0',
  )
  return typeof name === 'string' ? name : undefined
}

function kubernetesName(state: ProcReader, id: string): string | undefined {
  const end = `-${id}.log`
  const link = state.names(KUBERNETES)?.find((name) => name.endsWith(end))
  return link?.slice(0, -end.length).split('_')[2]
}

/** Where a process runs. */
interface Cgroup {
  /** Such as `orders.service` or `orders@blue.service`. */
  readonly unit?: string
  /** 64 hexadecimal digits. */
  readonly containerId?: string
}

/** `ID` with the cgroupfs driver; `docker-ID.scope` and the like with the systemd driver. */
const CONTAINER =
  /(?:^|^(?:docker|cri-containerd|nerdctl|crio|libpod|libpod-payload)-|:)([0-9a-f]{64})(?:\.scope)?$/

/** systemd's per-user manager, whose name says nothing about the programs that it runs. */
const USER_MANAGER = /^user@\d+\.service$/

export function parseCgroup(text: string): Cgroup {
  const folders = pathOf(text).split('/')
  const containerAt = folders.findLastIndex((folder) => CONTAINER.test(folder))
  const containerId = CONTAINER.exec(folders[containerAt] ?? '')?.[1]
  // A unit above a container belongs to the container runtime, unless Podman runs the unit for this
  // container alone.
  const isOwnUnit = folders[containerAt]?.startsWith('libpod-payload-') === true
  const unit = unitOf(isOwnUnit ? folders : folders.slice(containerAt + 1))
  return { ...(unit !== undefined && { unit }), ...(containerId !== undefined && { containerId }) }
}

/**
 * Each line is `NUMBER:CONTROLLERS:PATH`. With cgroup v2 there is one line; with v1, systemd has its
 * own hierarchy, `name=systemd`.
 */
function pathOf(text: string): string {
  const lines = [...text.matchAll(/^\d+:([^:]*):(\/.+)$/gm)]
  const line =
    lines.find(([, controllers]) => controllers === 'name=systemd') ??
    lines.find(([, controllers]) => controllers === '') ??
    lines[0]
  return line?.[2] ?? ''
}

/**
 * Returns the innermost unit if it is a service. Returns undefined if it is a scope, which holds
 * programs that something else has started, such as the programs of a login session.
 */
function unitOf(folders: readonly string[]): string | undefined {
  const unit = folders.findLast((folder) => /\.(service|scope)$/.test(folder))
  if (unit === undefined || unit.endsWith('.scope') || USER_MANAGER.test(unit)) return undefined
  // systemd adds `_` before names that could collide with the kernel's cgroup files.
  return unit.replace(/^_/, '')
}
