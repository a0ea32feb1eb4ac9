/**
 * Remembers the revision from which a member was recovered, in `<data>/member/recovery.json`. If the
 * old members return, it shows which of their writes the recovered catalog lacks.
 *
 * @module
 */

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Clock } from '@rollcall/runtime'
import { Type } from 'typebox'
import {
  AnyMember,
  readChangesSince,
  unlessFailed,
  type ContentChanges,
} from '../../engines/etcd/index.ts'
import { Tunnel, type TunnelOptions } from '../../http/members/tunnel.ts'
import { MEMBER_FOLDER, RecordFile } from './records.ts'

const RecoveryPoint = Type.Object({ revision: Type.Integer() })

export interface OldMembers extends TunnelOptions {
  /** The prefix of the catalog. */
  readonly prefix: string
  readonly clock: Clock
}

/** `data` is the data folder of the node. */
export async function saveRecoveryPoint(data: string, revision: number): Promise<void> {
  await fileIn(data).update(() => ({ revision }))
}

/**
 * Asks the old members what they have changed since the recovery point. Returns undefined if they
 * cannot tell, or if the recovery was made by a release that saved no such point.
 */
export async function readMissedChanges(
  data: string,
  old: OldMembers,
): Promise<ContentChanges | undefined> {
  const file = fileIn(data)
  await file.read()
  if (!file.value) return undefined
  // A separate tunnel, because the engine must never reach these members.
  const folder = join(old.folder, 'old')
  await mkdir(folder)
  await using tunnel = await Tunnel.open({ ...old, folder })
  using members = new AnyMember([tunnel.url], old.clock)
  return await unlessFailed(readChangesSince(members.ask, old.prefix, file.value.revision))
}

function fileIn(data: string): RecordFile<{ readonly revision: number }> {
  return new RecordFile(join(data, MEMBER_FOLDER, 'recovery.json'), RecoveryPoint, 'delete it')
}
