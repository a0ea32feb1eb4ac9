/**
 * Connects a node to its cluster: the replication of the instance plane, the channels between
 * nodes, and the status for operators.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { deferred, holderOf, start, together, untilAborted, within } from '@rollcall/runtime'
import type { NodeParts } from './parts.ts'
import { gaugeCluster } from './gauges.ts'
import type { Config } from '../config/index.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import { NodeQuestions, WsPeerTransport, type PeerTransportOptions } from '../http/peers/index.ts'
import type { PeerAcceptor } from '../http/connections/upgrades.ts'
import type { Readiness } from '../http/readiness.ts'
import {
  ClusterStatusView,
  Replicator,
  ZoneFile,
  type BootEnd,
  type InstancePlane,
  type PeerListener,
} from '../instances/index.ts'
import {
  isLongSecret,
  mayAdmitPeers,
  usesTls,
  hostOfAddress,
  issueCertificate,
  type NodeCertificate,
} from '../security/index.ts'
import { withStoppedVoters } from './stopped-voters.ts'

export interface NodeClusterOptions extends NodeParts {
  readonly plane: InstancePlane
  readonly readiness: Readiness
  /** Returns the certificate of this node. Undefined if the node has no cluster secret. */
  readonly certificate: (() => Promise<NodeCertificate>) | undefined
  /** Addresses of nodes from which this node learns the other members. */
  readonly seeds: readonly string[]
  /** Whether a seed may be dialled yet. */
  readonly mayDial: (seed: string) => boolean
  /** Returns the ids of the nodes whose catalog members have a vote. */
  readonly voters: () => readonly string[]
}

/** How long the node waits for its peers to receive its goodbye. */
const LEAVE_WITHIN_MS = 1_000
const PART = 'cluster'

export class NodeCluster {
  readonly view: ClusterView
  readonly questions: NodeQuestions
  /**
   * Resolves when the node has met its peers or has stopped waiting for them, provided that no peer
   * has its id.
   */
  readonly booted: Promise<void>
  readonly #options: NodeClusterOptions
  readonly #replicator: Replicator
  readonly #transport: WsPeerTransport
  readonly #zoneFile: ZoneFile
  #address = ''
  #hasClashed = false
  /**
   * The address of a linked node whose release is too old to connect to a node with `--tls-cert`.
   */
  #older: string | undefined
  #booted: (end: BootEnd) => void = () => {}
  #clash: (error: unknown) => void = () => {}

  constructor(options: NodeClusterOptions) {
    const { config, plane, log, metrics, readiness } = options
    this.#options = options
    const { promise, resolve: booted } = deferred()
    this.booted = promise
    let channels: PeerTransportOptions | undefined
    let transport: WsPeerTransport | undefined
    this.#replicator = new Replicator({
      core: plane.core,
      transport: (listener) =>
        (transport = new WsPeerTransport((channels = this.#channelOptions(listener)))),
      seeds: options.seeds,
      mayDial: options.mayDial,
      zones: config,
      address: () => this.#address,
      metrics,
      log,
      onBooted: (end) => {
        this.#booted(end)
        if (!this.#hasClashed) booted()
      },
      onState: ({ ready, reasons }) => {
        if (ready) readiness.allow(PART)
        else readiness.block(PART, reasons.join('; '))
      },
      onClash: (address) => {
        this.#hasClashed = true
        this.#clash(clash(config.id, address))
      },
      onOtherZone: (address, zone) => {
        // The other node may have the wrong zone. `StartCheck` has asked all nodes.
        const isMistake = config.join.includes(address) && this.#options.voters().length < 3
        if (isMistake) this.#clash(otherZone(address, zone))
      },
    })
    plane.core.connect(this.#replicator)
    const { routes } = this.#replicator
    options.workingMemory.add(
      'backlogs',
      holderOf(() => routes.heldBytes),
    )
    if (!transport || !channels) throw new Error('The replicator did not create a transport.')
    this.#transport = transport
    this.questions = new NodeQuestions(channels)
    this.#zoneFile = new ZoneFile({ ...options, zones: this.#replicator.zones })
    const voting = { node: config.id, zone: config.zone, voters: options.voters }
    this.view = withStoppedVoters(new ClusterStatusView(this.#replicator), voting)
    gaugeCluster(metrics, this.view)
    readiness.block(PART, this.#replicator.state.reasons.join('; '))
  }

  /** The acceptors for the connections of other nodes, on the HTTP port. */
  get acceptors(): readonly PeerAcceptor[] {
    return [this.#transport.acceptor, this.questions.acceptor]
  }

  /**
   * Sets the address of this node. Call it as soon as the port is open, because peers may connect
   * at once, and the greeting contains the address.
   */
  listensAt(url: string): void {
    this.#address = this.#options.config.advertise ?? url.replace(/^.*\/\//, '')
  }

  /**
   * Connects to the peers and copies their instances. Returns undefined when `signal` aborts; rejects
   * when another node with this id runs. The plane must be running.
   */
  async boot(signal: AbortSignal): Promise<BootEnd | undefined> {
    await this.#zoneFile.read()
    // Issuing the certificate later would use up the time in which peers have to answer.
    if (this.#options.seeds.length > 0) await this.#certificate?.()
    const end = await new Promise<BootEnd | undefined>((resolve, reject) => {
      this.#booted = resolve
      this.#clash = reject
      void untilAborted(signal).then(() => {
        resolve(undefined)
      })
      this.#replicator.start()
    })
    this.#assertNoOlder()
    return end
  }

  /** Resolves when the node also has the instances of other zones, or cannot get them now. */
  async hasZones(signal: AbortSignal): Promise<void> {
    await this.#replicator.zones.waitUntilSynced(signal)
    this.#assertNoOlder()
  }

  /** True while this node is in contact with fewer than half of the members. */
  get isIsolated(): boolean {
    return this.#replicator.isolation.isCutOff
  }

  /**
   * The URLs of this node, for peers and for clients that discover nodes. The preferred URL is
   * first.
   */
  get urls(): string[] {
    const { tlsCert, tlsAllowPlain } = this.#options.config
    const schemes = tlsCert === undefined ? ['http'] : ['https', ...(tlsAllowPlain ? ['http'] : [])]
    return schemes.map((scheme) => `${scheme}://${this.#address}`)
  }

  /** Keeps the channels open until `signal` aborts. Rejects when another node with this id appears. */
  async run(signal: AbortSignal): Promise<void> {
    await using channels = start(together(this.#transport, this.questions, this.#zoneFile))
    await new Promise<void>((resolve, reject) => {
      this.#clash = reject
      void untilAborted(signal).then(resolve)
      channels.ended.then(resolve, reject)
    })
  }

  /** Tells the connected peers that this node leaves. */
  async leave(): Promise<void> {
    const { clock } = this.#options
    const told = new Promise<void>((resolve) => this.#replicator.leave(resolve))
    await within(told, { clock, ms: LEAVE_WITHIN_MS })
  }

  /** Undefined if the node has no secret that is long enough. */
  get #certificate(): NodeClusterOptions['certificate'] {
    const { config, certificate } = this.#options
    return isLongSecret(config.clusterSecret) ? certificate : undefined
  }

  #noteOlder(address: string, hasGreeted: boolean): void {
    const { config, log } = this.#options
    if (config.tlsCert === undefined || !(hasGreeted || config.peers.includes(address))) return
    if (this.#older !== address) log.warn({ address }, 'a peer is too old for --tls-cert')
    this.#older = address
  }

  /**
   * Throws if a peer is too old for `--tls-cert`. It is checked only at the start: a running node
   * must not exit because another node is downgraded.
   */
  #assertNoOlder(): void {
    const address = this.#older
    if (address === undefined) return
    const message = `Refusing to start with --tls-cert: the node at ${address} runs a release before 0.3.0, which cannot connect to such a node. Upgrade all nodes of all linked sites first.`
    throw invalidArgument(message, { address })
  }

  #channelOptions(listener: PeerListener): PeerTransportOptions {
    const { config, clock, random, log, metrics } = this.#options
    return {
      listener,
      secret: config.clusterSecret,
      oldSecret: config.oldClusterSecret,
      isSecretRequired: !mayAdmitPeers(config),
      certificate: this.#certificate,
      mayFallBack: !usesTls(config),
      onOlder: (address, hasGreeted) => {
        this.#noteOlder(address, hasGreeted)
      },
      clock,
      random,
      log,
      metrics,
    }
  }
}

function clash(id: string, address: string): RegistryError {
  const message = `Another node named "${id}" already runs at ${address}; choose another id for this node with --id.`
  return new RegistryError('unavailable', message, { details: { id, address } })
}

function otherZone(address: string, zone: string): RegistryError {
  const message = `The node at ${address} is in site "${zone}", and each site has its own catalog. To join it, start with --zone ${zone}; to link both sites, use --peers instead of --join.`
  return invalidArgument(message, { address, zone })
}

/**
 * Returns a function that issues the certificate with which this node identifies itself to other
 * nodes. The certificate is issued at the first call, because that takes some tenths of a second
 * and most nodes need no certificate. Returns undefined if the node has no cluster secret.
 */
export function certificateSource(
  config: Pick<Config, 'http' | 'advertise' | 'raft' | 'clusterSecret' | 'oldClusterSecret'>,
): (() => Promise<NodeCertificate>) | undefined {
  const { http, advertise, raft, clusterSecret, oldClusterSecret } = config
  if (clusterSecret === undefined) return undefined
  const others = [advertise, raft].flatMap((address) =>
    address === undefined ? [] : hostOfAddress(address),
  )
  const hosts = new Set([http.host, ...others])
  let certificate: Promise<NodeCertificate> | undefined
  return () => (certificate ??= issueCertificate(clusterSecret, [...hosts], oldClusterSecret))
}
