/**
 * Decides whether the catalog of a node is in a cluster of members, and refuses configurations in
 * which a node would serve a different catalog than before.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { invalidArgument } from '@rollcall/protocol'
import type { Config } from '../../config/index.ts'
import type { NodeCertificate } from '../../security/index.ts'
import type { MemberCatalog, MemberCatalogOptions } from './member-catalog.ts'
import { MEMBER_FOLDER, clusterFile } from './records.ts'

export type { MemberCatalog } from './member-catalog.ts'
export { WITHOUT_MAJORITY } from './recovery.ts'

export interface MembersOptions extends Omit<MemberCatalogOptions, 'cluster' | 'certificate'> {
  readonly config: MemberCatalogOptions['config'] & Pick<Config, 'engine' | 'etcd'>
  /** Issues the certificate of this node. Undefined without a cluster secret. */
  readonly certify: (() => Promise<NodeCertificate>) | undefined
}

/** Returns undefined for a node that has its own catalog or uses an external etcd. */
export async function openMemberCatalog(
  options: MembersOptions,
): Promise<MemberCatalog | undefined> {
  const { config, folder } = options
  const cluster = clusterFile(folder)
  await cluster.read()
  if (config.raft === undefined && config.join.length === 0) {
    if (cluster.value && config.etcd.length === 0) throw leftBehind(folder)
    return undefined
  }
  if (config.etcd.length > 0) {
    throw invalidArgument(
      '--etcd names an external etcd, and --raft and --join a cluster of members; use only one of them.',
    )
  }
  if (config.engine !== 'lmdb') {
    throw invalidArgument(
      `--engine ${config.engine} keeps the catalog on this node, and --raft and --join share it; use only one of them.`,
    )
  }
  // Imported on demand, because the etcd drivers are large.
  const { MemberCatalog: Members } = await import('./member-catalog.ts')
  return await Members.open({ ...options, cluster, certificate: await options.certify?.() })
}

function leftBehind(folder: string): Error {
  const options = existsSync(join(folder, MEMBER_FOLDER)) ? '--raft HOST:PORT' : '--join HOST:PORT'
  return invalidArgument(
    `The catalog of this node is in its cluster, and "${folder}" has at most an old copy; start the node with ${options} as before. To leave the cluster for good, choose another folder with --data.`,
  )
}
