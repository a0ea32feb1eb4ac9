/**
 * The parts of backups and restores that are the same in Node.js and in browsers.
 *
 * @module
 */

import {
  BACKUP_TYPE,
  hasCode,
  RegistryError,
  type RestoreAnswer,
  type RestoreStatus,
} from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { Call, HttpTransport, OpenStream } from '../http/http-transport.ts'
import { callTo, type AnswerTo } from '../http/routes.ts'

export interface BackupOptions {
  /**
   * If no server has a majority, accepts a backup that may lack the most recent writes. `isStale`
   * in the result then is true. Nodes before 0.4.0 cannot create such a backup.
   */
  readonly mayBeStale?: boolean
  readonly signal?: AbortSignal
}

/**
 * Opens the download of a backup. Asks for a stale backup only after all servers have failed,
 * because another server may have a majority.
 */
export async function openBackup(
  transport: HttpTransport,
  { mayBeStale = false, signal }: BackupOptions,
  headers: Readonly<Record<string, string>> = {},
): Promise<OpenStream> {
  const open = (stale?: '1'): Promise<OpenStream> => {
    const request = { query: { stale }, headers, streams: BACKUP_TYPE, signal }
    return transport.open(callTo('GET /backup', request))
  }
  try {
    return await open()
  } catch (error) {
    if (!mayBeStale || !hasCode(error, 'unavailable')) throw error
    return await open('1').catch((second: unknown) => {
      // An older node does not know the parameter.
      throw hasCode(second, 'invalid_argument') ? error : second
    })
  }
}

export interface RestoreOptions {
  /**
   * Restores only this namespace and its descendants, and reports the changes in `subtree`. Nodes
   * before 0.3.0 reject this option.
   */
  readonly ns?: string
  /** Only checks the file, and reports in `deleted` what the restore would delete. */
  readonly dryRun?: boolean
  /**
   * Also restores the services that were registered through Consul's agent API, even if the
   * registry already has such services. The existing services stay in any case. Nodes before 0.4.0
   * reject this option.
   */
  readonly consulServices?: boolean
  /** Aborts the call. A restore continues once the server has received the whole file. */
  readonly signal?: AbortSignal
}

export async function sendRestore(
  transport: HttpTransport,
  file: Pick<Call, 'upload' | 'bytes' | 'headers'>,
  { ns, dryRun, consulServices, signal }: RestoreOptions,
): Promise<RestoreAnswer> {
  const call = callTo('POST /restore', {
    ...file,
    query: {
      ns,
      dryRun: dryRun === true ? '1' : undefined,
      consulServices: consulServices === true ? '1' : undefined,
    },
    headers: { 'content-type': BACKUP_TYPE, ...file.headers },
    timeoutMs: Number.POSITIVE_INFINITY,
    signal,
  })
  const answer = await transport.upload(call).catch((error: unknown) => {
    throw lostAnswer(error, ns) ?? error
  })
  return (answer as AnswerTo<'POST /restore'>).body
}

export async function restoreStatus(transport: HttpTransport): Promise<RestoreStatus> {
  return ((await transport.call(callTo('GET /restore', {}))) as AnswerTo<'GET /restore'>).body
}

/**
 * Adds advice to an `outcome_unknown` error of a restore. Unlike other writes, a restore of the
 * whole catalog is not safe to repeat, so the advice says how to check its outcome.
 */
function lostAnswer(error: unknown, ns: string | undefined): RegistryError | undefined {
  if (!(error instanceof RegistryError) || error.code !== 'outcome_unknown') return undefined
  const advice =
    ns === undefined
      ? 'Check GET /registry/v1/restore: a higher generation means that the restore is complete.'
      : 'Repeat the restore.'
  const message = `${error.message} ${advice}`
  return new RegistryError(error.code, message, { cause: error, details: error.details })
}

interface End {
  readonly end: true
  readonly count: number
  readonly sha256: string
  readonly revision: number
}

/** Reads the last line of a backup. Throws `invalid_backup` for any other line. */
export function endOf(line: string): End {
  const end = line.endsWith('\n') ? (tryJson(line) as Partial<End> | null) : undefined
  if (end?.end === true) return end as End
  throw truncatedBackup()
}

export function truncatedBackup(): RegistryError {
  const message = 'The backup is incomplete: its last line is missing. Take it again.'
  return new RegistryError('invalid_backup', message, { details: { reason: 'truncated' } })
}

export function damagedBackup(): RegistryError {
  const message =
    'The backup was damaged during the download: its checksum does not match. Take it again.'
  return new RegistryError('invalid_backup', message, { details: { reason: 'checksum' } })
}
