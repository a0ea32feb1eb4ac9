/**
 * Finds the systemd unit and the container of a process in the text of `/proc/<pid>/cgroup`.
 *
 * Each line is `NUMBER:CONTROLLERS:PATH`. With cgroup v2 there is one line; with v1, systemd has its
 * own hierarchy, `name=systemd`.
 *
 * @module
 */

/** Where a process runs. */
export interface Cgroup {
  /** Such as `orders.service` or `orders@blue.service`. */
  readonly unit?: string
  /** 64 hexadecimal digits. */
  readonly containerId?: string
}

/** `ID` with the cgroupfs driver; `docker-ID.scope` and the like with the systemd driver. */
const CONTAINER =
  /(?:^|^(?:docker|cri-containerd|nerdctl|crio|libpod|libpod-payload)-|:)([0-9a-f]{64})(?:\.scope)?$/

/** The manager of the units of a user, which says nothing about the programs below it. */
const USER_MANAGER = /^user@\d+\.service$/

export function parseCgroup(text: string): Cgroup {
  const folders = pathOf(text).split('/')
  const containerAt = folders.findLastIndex((folder) => CONTAINER.test(folder))
  const containerId = CONTAINER.exec(folders[containerAt] ?? '')?.[1]
  // A unit above a container is that of its runtime, unless Podman runs it for this container alone.
  const isOwnUnit = folders[containerAt]?.startsWith('libpod-payload-') === true
  const unit = unitOf(isOwnUnit ? folders : folders.slice(containerAt + 1))
  return { ...(unit !== undefined && { unit }), ...(containerId !== undefined && { containerId }) }
}

function pathOf(text: string): string {
  const lines = [...text.matchAll(/^\d+:([^:]*):(\/.+)$/gm)]
  const line =
    lines.find(([, controllers]) => controllers === 'name=systemd') ??
    lines.find(([, controllers]) => controllers === '') ??
    lines[0]
  return line?.[2] ?? ''
}

/** A scope holds programs that something else has started, such as those of a login session. */
function unitOf(folders: readonly string[]): string | undefined {
  const unit = folders.findLast((folder) => /\.(service|scope)$/.test(folder))
  if (unit === undefined || unit.endsWith('.scope') || USER_MANAGER.test(unit)) return undefined
  // systemd prefixes names that could collide with the files of the kernel.
  return unit.replace(/^_/, '')
}
