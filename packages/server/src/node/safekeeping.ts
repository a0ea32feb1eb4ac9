/**
 * The records that a node keeps for its operators: the audit log, the uses of tokens, and backups.
 *
 * @module
 */

import { resolve } from 'node:path'
import type { NodeObservations } from '@rollcall/protocol'
import { together, untilAborted, type Actor } from '@rollcall/runtime'
import {
  Changes,
  ClusterAudit,
  type ChangeRecorder,
  type Consumers,
  type Shortfalls,
} from '../bridges/index.ts'
import type { Catalog } from '../catalog/index.ts'
import { backupEveryMs, type Config } from '../config/index.ts'
import type { InstancePlane } from '../instances/index.ts'
import { Audit, lacksCredentials } from '../security/index.ts'
import type { NodeMetrics } from '../telemetry/index.ts'
import { auditAccessFile, type AccessFile } from './access/access.ts'
import { auditRisks, eventOf, openAuditLog, type AuditParts } from './audit/index.ts'
import { BackupFolder } from './backups/backup-folder.ts'
import { ScheduledBackups } from './backups/scheduled-backups.ts'
import type { Probe } from './checks/findings.ts'
import { openTokens, type TokenParts, type Tokens } from './access/tokens.ts'

export interface SafekeepingParts extends AuditParts, Pick<TokenParts, 'shares' | 'cluster'> {
  readonly config: Config
  readonly metrics: NodeMetrics
  readonly catalog: Catalog
  readonly instances: InstancePlane
  readonly shortfalls: Shortfalls
  readonly recorder: ChangeRecorder
  readonly consumers: Consumers
  readonly access: AccessFile | undefined
}

/**
 * The actor that keeps the records. Stop it after the port has closed, so that the last requests
 * are in the audit log.
 */
export interface Safekeeping extends Actor {
  /** What the server of the node needs. */
  readonly forApp: Omit<Tokens, 'actors'> & {
    readonly audit: Audit
    readonly clusterAudit: ClusterAudit
    readonly changes: Changes
  }
  /** Starts the scheduled backups. Call it when the node is ready. */
  beginBackups(): void
  readonly probes: readonly Probe[]
  /** Returns undefined without a schedule. */
  observeBackups(): Promise<NodeObservations['backups']>
}

/** Rejects with `invalid_argument` if the audit log cannot be written. */
export async function openSafekeeping(parts: SafekeepingParts): Promise<Safekeeping> {
  const { config, metrics, instances, shortfalls } = parts
  const log = await openAuditLog(parts)
  const backups = backupsOf(parts)
  instances.core.zoneWrites.add((write) => log?.write(eventOf(write)))
  const hasPrincipals = config.access !== undefined
  const audit = new Audit({
    log,
    refusals: metrics.accessRefusals,
    // The message names the principal, and the right that it lacks.
    onRefusedWrite: ({ address }, { message }) => {
      shortfalls.note('refused', message, { address, message })
    },
    onUnauthenticated: ({ address = 'an unknown address' }, error) => {
      const hasToken = !lacksCredentials(error)
      const facts = { address, hasToken, reason: error.message }
      shortfalls.note('unauthenticated', `${address} ${hasToken}`, facts)
    },
    hasPrincipals,
  })
  if (parts.access) auditAccessFile(parts.access, audit)
  const clusterAudit = new ClusterAudit({ ...parts, node: config.id, audit })
  const changes = new Changes({ ...parts, audit, clusterAudit })
  const { actors, ...tokens } = await openTokens(parts)
  return {
    ...together({ run: untilAborted }, ...actors, ...[log, backups].flatMap((part) => part ?? [])),
    forApp: { audit, clusterAudit, changes, ...tokens },
    beginBackups: () => backups?.begin(),
    observeBackups: async () => backups?.observe(),
    // Two separate probes, because the backup folder may be on a network disk that hangs.
    probes: [
      () => Promise.resolve(log ? { audit: auditRisks(log) } : {}),
      async () => (backups ? { backups: await backups.risks() } : {}),
    ],
  }
}

function backupsOf(parts: SafekeepingParts): ScheduledBackups | undefined {
  const { config } = parts
  if (config.backupDir === undefined) return undefined
  const folder = new BackupFolder(resolve(config.backupDir), config)
  const everyMs = backupEveryMs(config)
  return new ScheduledBackups({ ...parts, folder, everyMs, keep: config.backupKeep })
}
