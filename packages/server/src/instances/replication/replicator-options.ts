/**
 * What replication needs from the node that runs it.
 *
 * @module
 */

import type { Logger } from '@rollcall/runtime'
import type { Metrics } from '../../telemetry/index.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ZoneSettings } from '../zones/zones.ts'
import type { BootEnd } from './boot.ts'
import type { PeerListener, PeerTransport } from './peer-transport.ts'
import type { ReplicationState } from './replication-state.ts'

export interface ReplicatorOptions {
  readonly core: PlaneCore
  /** Creates the transport for a listener. */
  readonly transport: (listener: PeerListener) => PeerTransport
  /** Configured addresses (`host:port`) of other nodes. */
  readonly seeds: readonly string[]
  /** Whether a seed may be dialled yet. By default, all seeds are dialled at the start. */
  readonly mayDial?: (seed: string) => boolean
  readonly zones: ZoneSettings
  /** `host:port` at which peers reach this node. Known after the node listens. */
  readonly address: () => string
  readonly metrics: Metrics
  readonly log: Logger
  /** Called after a boot: at the start, or after a long stall. */
  readonly onBooted: (end: BootEnd) => void
  /** Called when the state has changed. */
  readonly onState: (state: ReplicationState) => void
  /** Called when an older process uses the id of this node, which must then stop. */
  readonly onClash: (address: string) => void
  /** Called when a node of another zone answers during a boot. */
  readonly onOtherZone?: (address: string, zone: string) => void
}
