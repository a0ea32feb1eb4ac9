/**
 * Corrects this node's etcd if it counts a connected peer as down, and so refuses new members.
 *
 * etcd keeps a flag for each peer. It sets the flag when a stream opens, and clears it when a message
 * fails. If a message from before the stream fails late, the flag stays cleared for as long as the
 * stream lasts. The repair requests that stream in the peer's name. etcd then closes the existing
 * stream, and the peer opens a new one within 100 ms.
 *
 * @module
 */

import { untilAborted, withoutRepeats, type Actor, type ClockAndLog } from '@rollcall/runtime'
import { formatEtcdId } from '../../member-probes.ts'
import { METRICS_NAME, PEER_NAME, socketUrl } from '../client-socket.ts'
import type { OwnMember } from '../own-member.ts'
import { bodyOf, headersOf, isRunningAt, membersAt, type RaftTls } from '../raft-api.ts'

const CHECK_EVERY_MS = 5_000
const CLEARED_FLAG = /^etcd_network_active_peers\{Local="(\w+)",Remote="(\w+)"\} 0$/gm

export interface PeerFlagRepairOptions extends ClockAndLog {
  readonly member: Pick<OwnMember, 'status'>
  /** The folder of the member's sockets. */
  readonly sockets: string
  readonly tls?: RaftTls
}

export class PeerFlagRepair implements Actor {
  readonly #options: PeerFlagRepairOptions

  constructor(options: PeerFlagRepairOptions) {
    this.#options = options
  }

  async run(signal: AbortSignal): Promise<void> {
    // A stop does not wait for the probe of a silent peer.
    await Promise.race([this.#watch(signal), untilAborted(signal)])
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const { member, clock } = this.#options
    const log = withoutRepeats(this.#options.log, clock)
    while (await clock.sleep(CHECK_EVERY_MS, signal)) {
      if (member.status().state !== 'running') continue
      const peers = await this.repair()
      if (peers.length > 0) log.info({ peers }, 'reconnected members that etcd counted as down')
    }
  }

  /** Returns the names of the peers whose streams it has reset. */
  async repair(): Promise<string[]> {
    const { sockets, tls } = this.#options
    const metrics = (await bodyOf({ url: socketUrl(sockets, METRICS_NAME) }, '/metrics')) ?? ''
    const repairs = [...metrics.matchAll(CLEARED_FLAG)].map(async ([, ownId = '', peerId = '']) => {
      const members = await membersAt({ url: socketUrl(sockets, PEER_NAME) })
      const peer = members?.find(({ ID }) => formatEtcdId(ID) === peerId)
      if (!peer || !(await isRunningAt(peer, { tls }))) return []
      return (await this.#resetStream(ownId, peerId)) ? [peer.name] : []
    })
    return (await Promise.all(repairs)).flat()
  }

  async #resetStream(ownId: string, peerId: string): Promise<boolean> {
    const { member, sockets } = this.#options
    const url = socketUrl(sockets, PEER_NAME)
    const clusterId = (await headersOf({ url }, '/members'))?.['x-etcd-cluster-id']
    if (typeof clusterId !== 'string') return false
    const headers = {
      'x-etcd-cluster-id': clusterId,
      'x-server-version': member.status().version,
      'x-raft-to': ownId,
    }
    // This stream carries only the leader's log entries, which raft sends again if they are lost.
    return (await headersOf({ url, headers }, `/raft/stream/msgapp/${peerId}`)) !== undefined
  }
}
