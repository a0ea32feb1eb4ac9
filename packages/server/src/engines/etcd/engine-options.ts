import type { Surroundings } from '@rollcall/runtime'
import type { Metrics } from '../../telemetry/index.ts'
import type { EtcdAccess } from './client/etcd-client.ts'
import type { EtcdMember } from './client/messages.ts'
import type { RaftTls } from './member/raft-api.ts'

export interface EtcdEngineOptions extends Surroundings {
  readonly access: EtcdAccess
  /** Set if the nodes run the etcd members themselves; see `member/`. */
  readonly own?: {
    readonly tls: RaftTls | undefined
    /** Returns why the catalog must not change, if there is a reason. */
    readonly refusal: () => string | undefined
    /** Whether the refusal includes reads, because other nodes have the right content. */
    readonly isDisplaced: () => boolean
    /**
     * The members that the node remembers. They are used until etcd reports the current members.
     */
    readonly remembered: () => readonly EtcdMember[]
    /** Returns why this node cannot reach the catalog, if the reason is known. */
    readonly obstacle: () => string | undefined
  }
  /** Prefix of all keys of the catalog, for example `/rollcall`. */
  readonly prefix: string
  /** The id of this node, unique among the running nodes. */
  readonly node: string
  /** The revision of a new, empty catalog; 0 by default. See `firstRevision`. */
  readonly startRevision?: number
  /** Whether another node runs a release that relies on etcd to expire leases. */
  readonly needsEtcdExpiry?: () => boolean
  /**
   * Whether a key stays valid when all revisions rise by the same amount. If this is set, the engine
   * continues by itself after etcd has gone back to an older copy of its data.
   */
  readonly isLasting?: (key: string) => boolean
  readonly metrics?: Metrics
}
