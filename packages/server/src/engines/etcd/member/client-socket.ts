/**
 * The unix sockets at which a member serves its node.
 *
 * @module
 */

import { rmSync } from 'node:fs'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'

/** The name that etcd gives the socket. etcd requires the form of HOST:PORT. */
export const PRIVATE_NAME = 'private:1'
const PUBLIC_NAME = 'etcd.sock'
/** At these, a member answers without a majority: the API of its raft port, and its metrics. */
export const PEER_NAME = 'peer:1'
export const METRICS_NAME = 'metrics:1'

export class ClientSocket {
  readonly folder: string

  constructor(folder: string) {
    this.folder = folder
  }

  /** Accepts connections after `publish`. */
  get url(): string {
    return `unix:${join(this.folder, PUBLIC_NAME)}`
  }

  /** Accepts connections before `publish`. */
  get privateUrl(): string {
    return `unix:${join(this.folder, PRIVATE_NAME)}`
  }

  /** Removes what a killed process has left. etcd 3.4 does not start over its old socket. */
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
