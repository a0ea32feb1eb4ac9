/**
 * Decides whether the node may append empty entries (fillers) to the raft log. Every member applies
 * them, so the versions of all members count.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { PEER_NAME, socketUrl } from './client-socket.ts'
import { membersAt, type RaftTls } from './raft-api.ts'
import { askRunning } from './version-facts.ts'

/**
 * These versions do not record in their database that they have applied a filler. After a crash,
 * their last snapshot can be ahead of the database, and they do not start (etcd-io/etcd#14382).
 */
const HARMED_VERSIONS: ReadonlySet<string> = new Set(['3.5.3', '3.5.4'])
/** The request to a member that is down takes two seconds, in which the log keeps growing. */
const ASK_AGAIN_AFTER_MS = 10_000

export interface FillerCheckOptions {
  /** The folder with the sockets of this node's member. */
  readonly sockets: string
  readonly tls?: RaftTls | undefined
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class FillerCheck {
  readonly #options: FillerCheckOptions
  #versions: readonly string[] = []
  #askedAtMs = Number.NEGATIVE_INFINITY

  constructor(options: FillerCheckOptions) {
    this.#options = options
  }

  /**
   * Whether no running member is harmed by fillers. A member that is down does not count: the others
   * must not run out of memory meanwhile, and its start appends an entry that it does record.
   */
  async allows(ownVersion: string): Promise<boolean> {
    const { sockets, tls, clock } = this.#options
    if (clock.monotonicMs() - this.#askedAtMs >= ASK_AGAIN_AFTER_MS) {
      const members = await membersAt({ url: socketUrl(sockets, PEER_NAME) })
      if (!members) return false
      const urls = members.flatMap(({ peerURLs }) => peerURLs)
      this.#versions = (await askRunning(urls, tls)).map(({ version }) => version)
      this.#askedAtMs = clock.monotonicMs()
    }
    return ![ownVersion, ...this.#versions].some((version) => HARMED_VERSIONS.has(version))
  }
}
