/**
 * Links this node to other zones. The replication between zones shares its channels with the
 * replication inside the zone, and also runs synchronously. `DESIGN.md` has the reasons.
 *
 * @module
 */

import { RegistryError, type ZoneView } from '@rollcall/protocol'
import { withoutRepeats, type Logger } from '@rollcall/runtime'
import { TICK_MS } from '../constants.ts'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceKey } from '../record/instance-key.ts'
import { BEAT_MS, BOOT_MAX_MS, BOOT_OTHERS_MS } from '../replication/constants.ts'
import { peerName, type PeerIdentity, type PeerTransport } from '../replication/peer-transport.ts'
import { ZONES_PEER_VERSION } from '../replication/wire/peer-version.ts'
import { RETRY_SOURCE_MS, SOURCE_SILENT_MS, ZONES_MAX } from './constants.ts'
import type { FollowMessage, Send, ZoneMessage, ZoneNote } from './messages.ts'
import { Contacts, type Contact } from './contacts.ts'
import { RemoteWrites, receiveWrite } from './remote-writes.ts'
import { showRemotes } from './remote.ts'
import { ownListing, type StreamSource } from './stream.ts'
import { isRemoval, OtherZone } from './other-zone.ts'
import { selectionFor } from './selection.ts'
import { Source } from './source.ts'

export interface ZoneSettings {
  /** Configured addresses. A node of another zone at one of them links both zones. */
  readonly peers: readonly string[]
  /** See `selectionFor`. */
  readonly zoneServices: readonly string[]
  readonly zoneHideAfterMs: number
}

export interface ZonesOptions {
  readonly core: PlaneCore
  readonly settings: ZoneSettings
  readonly transport: PeerTransport
  /** Whether this node answers clients. */
  readonly isReady: () => boolean
}

export class Zones {
  /** Includes removed zones. */
  readonly others = new Map<string, OtherZone>()
  readonly contacts: Contacts
  readonly writes: RemoteWrites
  /** Grows with each change of a replica. */
  changes = 0
  readonly #options: ZonesOptions
  readonly #own: StreamSource
  readonly #source: Source
  readonly #send: Send
  readonly #log: Logger
  /** The nodes of other zones that have recently sent a message, and so need a channel back. */
  readonly #callers = new Map<string, { readonly peer: PeerIdentity; readonly atMs: number }>()
  #beatAtMs = -Infinity

  constructor(options: ZonesOptions) {
    const { core, settings, transport } = options
    const { zone, clock } = core.options
    const send: Send = (to, message) => {
      const isSent = transport.send(to, message)
      if (isSent) core.options.metrics.peerMessagesSent[message.kind].inc()
      return isSent
    }
    this.#options = options
    this.#send = send
    this.#log = withoutRepeats(core.options.log, clock)
    this.#own = ownListing(core)
    this.contacts = new Contacts({ zone, transport, peers: settings.peers })
    this.writes = new RemoteWrites({ core, contacts: this.contacts, send })
    this.#source = new Source({ clock, send, listingFor: (request) => this.#listingFor(request) })
  }

  /** Handles a visible change of an instance of the own zone. */
  changed(entry: Entry): void {
    const { core } = this.#options
    showRemotes(core, entry)
    this.#source.changed(core.options.zone, entry)
  }

  names(): string[] {
    return this.#linked()
      .map(({ zone }) => zone)
      .sort()
  }

  /**
   * Returns the zones that are not removed, sorted by name. With `service`, returns only the zones
   * that have that service and from which this node does not copy it.
   */
  views(service?: ServiceKey): ZoneView[] {
    const found = this.#linked().filter(({ replica }) => !service || replica.has(service))
    return found
      .map((other) => other.view())
      .sort((left, right) => (left.zone < right.zone ? -1 : 1))
  }

  /** Removes a zone from all nodes of this zone. Throws `member_not_found`, `not_empty`. */
  remove(zone: string): void {
    const other = this.others.get(zone)
    const details = { zone }
    if (!other) {
      const message = `There is no other site "${zone}"; "rollcall members" lists the sites.`
      throw new RegistryError('member_not_found', message, { details })
    }
    const { ageMs = Infinity } = other.note()
    if (ageMs < SOURCE_SILENT_MS && this.contacts.nodesOf(zone).length > 0) {
      const message = `Site "${zone}" has running nodes, so it would be linked again at once; stop them first.`
      throw new RegistryError('not_empty', message, { details })
    }
    if (!other.isRemoved) other.advance(other.epoch + 1)
    this.#beat()
  }

  /**
   * Resolves when this node has the instances of all zones that answer, so that those instances are
   * not missing for the node's first clients.
   */
  async waitUntilSynced(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.core.options
    for (let waitedMs = 0; waitedMs < BOOT_MAX_MS; waitedMs += TICK_MS) {
      const isAwaited = ({ follower: { phase } }: OtherZone): boolean =>
        phase === 'syncing' || (phase !== 'synced' && waitedMs < BOOT_OTHERS_MS)
      if (!this.#linked().some(isAwaited) || !(await clock.sleep(TICK_MS, signal))) return
    }
  }

  tick(nowMs: number): void {
    if (this.others.size === 0) return
    for (const other of this.others.values()) other.tick()
    this.#source.flush()
    if (nowMs - this.#beatAtMs < BEAT_MS) return
    this.#beatAtMs = nowMs
    this.#beat()
  }

  connected(address: string, peer: PeerIdentity): void {
    const { core, settings } = this.#options
    const { zone, node, log } = core.options
    if (peerName(peer, zone) === node) return
    this.contacts.opened(address, peer)
    if (peer.zone === zone) this.#sendNotes()
    else if (peer.version < ZONES_PEER_VERSION) {
      const reason = `it is in site "${peer.zone}", and its release cannot link sites; upgrade it`
      log.warn({ address, reason }, 'cannot connect to a peer')
    } else if (settings.peers.includes(address)) this.#link(peer.zone)
  }

  received(peer: PeerIdentity, message: ZoneMessage): void {
    const { core } = this.#options
    const from = peerName(peer, core.options.zone)
    const atMs = core.time.nowMs()
    core.options.metrics.peerMessagesReceived[message.kind].inc()
    const isForeign = peer.zone !== core.options.zone
    if (isForeign) {
      if (!this.#link(peer.zone)) return
      if (!this.#callers.has(from)) this.contacts.dial(peer)
      this.#callers.set(from, { peer, atMs })
    }
    switch (message.kind) {
      case 'zone-follow':
      case 'zone-next':
        // A copy is never passed on to a third zone.
        if (isForeign === (message.zone === core.options.zone)) this.#source.received(from, message)
        break
      case 'zone-page':
      case 'zone-end':
        this.others.get(message.zone)?.follower.received(from, message)
        break
      case 'zone-notes':
        if (!isForeign)
          for (const note of message.notes) this.learn(note)?.sources.noted(from, note)
        break
      case 'zone-write':
        if (this.#options.isReady()) receiveWrite(core, message, from)
    }
  }

  /**
   * Adds or updates a zone that a peer or the disk knows of. Returns undefined for this node's own
   * zone, and when there is no room for another zone.
   */
  learn({ zone, epoch }: Pick<ZoneNote, 'zone' | 'epoch'>): OtherZone | undefined {
    const other = this.others.get(zone) ?? this.#add(zone, epoch)
    other?.advance(epoch)
    return other
  }

  /** Records that a node of a zone runs, which also ends the removal of the zone. */
  #link(zone: string): boolean {
    const other = this.learn({ zone, epoch: 0 })
    if (other?.isRemoved) other.advance(other.epoch + 1)
    return other !== undefined
  }

  #add(zone: string, epoch: number): OtherZone | undefined {
    const { core, settings } = this.#options
    if (zone === core.options.zone) return undefined
    const isFull = this.others.size >= ZONES_MAX
    if (isFull && (isRemoval(epoch) || !this.#makeSpaceFor(zone))) return undefined
    const other = new OtherZone({
      zone,
      core,
      selection: selectionFor(zone, settings.zoneServices),
      hideAfterMs: settings.zoneHideAfterMs,
      contacts: this.contacts,
      send: this.#send,
      onChange: (item) => {
        this.changes += 1
        this.#source.changed(zone, item)
      },
    })
    this.others.set(zone, other)
    core.options.log.info({ zone }, 'learned of a zone')
    return other
  }

  /** Forgets one removed zone. Returns false if there is none. */
  #makeSpaceFor(zone: string): boolean {
    for (const other of this.others.values()) {
      if (other.isRemoved && other.replica.isEmpty) return this.others.delete(other.zone)
    }
    this.#log.warn({ zone, limit: ZONES_MAX }, 'ignored a zone beyond the limit of zones')
    return false
  }

  #listingFor({ zone, selection }: FollowMessage): StreamSource | undefined {
    const { core, isReady } = this.#options
    if (zone === core.options.zone) return isReady() ? this.#own : undefined
    const other = this.others.get(zone)
    return other?.hasCopy && other.selection.join() === selection.join() ? other.replica : undefined
  }

  #linked(): OtherZone[] {
    return [...this.others.values()].filter(({ isRemoved }) => !isRemoved)
  }

  #beat(): void {
    const contacts: Contact[] = this.#linked().flatMap((other) => other.contacts())
    for (const [name, { peer, atMs }] of this.#callers) {
      if (this.#options.core.time.lastMs - atMs < RETRY_SOURCE_MS) contacts.push(peer)
      else this.#callers.delete(name)
    }
    this.contacts.dialOnly(contacts)
    this.#sendNotes()
  }

  #sendNotes(): void {
    if (this.others.size === 0) return
    const notes = Array.from(this.others.values(), (other) => other.note())
    for (const peer of this.contacts.nodesOf(this.#options.core.options.zone)) {
      this.#send(peer, { kind: 'zone-notes', notes })
    }
  }
}
