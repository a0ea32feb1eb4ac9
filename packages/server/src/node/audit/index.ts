/**
 * Opens the audit log that a node's configuration specifies.
 *
 * @module
 */

import { join, resolve } from 'node:path'
import { write } from 'node:fs'
import { countText, RegistryError } from '@rollcall/protocol'
import { holderOf, type ClockAndLog } from '@rollcall/runtime'
import type { WorkingMemory } from '../../bridges/index.ts'
import type { Config } from '../../config/index.ts'
import type { ZoneWrite } from '../../instances/index.ts'
import type { AuditEvent } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { AuditFiles } from './audit-files.ts'
import { AuditLog, type AuditSink } from './audit-log.ts'
import { BacklogFile } from './backlog-file.ts'

export interface AuditParts extends ClockAndLog {
  readonly config: Pick<Config, 'id' | 'access' | 'auditLog' | 'limits'>
  /** The data folder. */
  readonly folder: string
  readonly metrics: Metrics
  readonly workingMemory: Pick<WorkingMemory, 'add'>
}

/** Returns undefined if the audit log is off. Rejects with `invalid_argument`. */
export async function openAuditLog(parts: AuditParts): Promise<AuditLog | undefined> {
  const { config, folder, clock, log, metrics } = parts
  const target = config.auditLog ?? (config.access ? join(folder, 'audit.log') : 'off')
  if (target === 'off') return undefined
  const sink = ['stdout', '/dev/stdout', '-'].includes(target)
    ? stdoutSink
    : await AuditFiles.open(resolve(target), config.limits.auditMaxBytes)
  const backlog = new BacklogFile(folder)
  const dropped = metrics.auditDropped
  const audit = new AuditLog({ node: config.id, sink, backlog, clock, log, dropped })
  await audit.resume()
  metrics.auditUnwritten.collect(() => audit.unwritten)
  parts.workingMemory.add(
    'backlogs',
    holderOf(() => audit.heldBytes),
  )
  return audit
}

/**
 * Returns the audit event for a write from another zone. The node that received the request has
 * authorized it, and has logged the address of the client.
 */
export function eventOf({ from, key, record, principal = 'unknown' }: ZoneWrite): AuditEvent {
  const { life, override } = record
  return {
    principal,
    by: 'zone',
    operation: life ? 'instances.cancel' : 'instances.set',
    name: key.service,
    env: key.env,
    id: key.id,
    action: override ? (override.value ?? 'lift') : undefined,
    via: from,
    result: 'ok',
  }
}

export function auditRisks(audit: AuditLog): string[] {
  const { unwritten, lostLately } = audit
  const problem = audit.isHanging ? 'a write does not return' : audit.problem
  const failing = `The node cannot write its audit log (${problem}). It has ${countText(unwritten, 'line')} in its buffer, and drops lines once the buffer is full. Free space on the disk, correct the permissions, or restart the reader of its output.`
  const lost = `The audit log lacks ${countText(lostLately, 'line')} that the node could not write; see its log for the reason. This risk ends an hour after the last loss.`
  return [...(problem === undefined ? [] : [failing]), ...(lostLately > 0 ? [lost] : [])]
}

const STDOUT = 1

/** Writes to standard output, for containers. `process.stdout` would block the node while a pipe is full. */
const stdoutSink: AuditSink = {
  name: 'stdout',
  pieceLength: 32_768,
  write: (bytes) =>
    new Promise((resolve, reject) => {
      write(STDOUT, bytes, (error, written) => {
        if (error === null) resolve(written)
        else if (error.code === 'EAGAIN') resolve(0)
        else reject(error)
      })
    }),
  search() {
    const message =
      'This node writes its audit log to standard output; read the lines where that output is collected.'
    return Promise.reject(new RegistryError('precondition_failed', message))
  },
}
