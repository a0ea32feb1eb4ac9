/**
 * The Unix sockets on which an etcd member serves its node.
 *
 * @module
 */

import { rmSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'

/** The name that etcd gives the socket. etcd requires the form of HOST:PORT. */
export const PRIVATE_NAME = 'private:1'
const PUBLIC_NAME = 'etcd.sock'
/**
 * The sockets on which a member responds even without a majority: the API of its raft port, and its
 * metrics.
 */
export const PEER_NAME = 'peer:1'
export const METRICS_NAME = 'metrics:1'

export function socketUrl(folder: string, name: string): string {
  return `unix:${join(folder, name)}`
}

export class ClientSocket {
  readonly folder: string

  constructor(folder: string) {
    this.folder = folder
  }

  /** The public socket, which accepts connections after `publish`. */
  get url(): string {
    return socketUrl(this.folder, PUBLIC_NAME)
  }

  /** The private socket, which accepts connections before `publish`. */
  get privateUrl(): string {
    return socketUrl(this.folder, PRIVATE_NAME)
  }

  /**
   * Removes sockets that a killed process left behind. etcd 3.4 does not start if its old socket
   * still exists.
   */
  clear(): void {
    for (const name of [PRIVATE_NAME, PUBLIC_NAME, PEER_NAME, METRICS_NAME]) {
      rmSync(join(this.folder, name), { force: true })
    }
  }

  /** Moves the socket to the path that the engine uses. */
  async publish(): Promise<void> {
    await rename(join(this.folder, PRIVATE_NAME), join(this.folder, PUBLIC_NAME))
  }
}
