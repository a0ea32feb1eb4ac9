/**
 * The settings of the etcd that a node runs, from the configuration of the node.
 *
 * @module
 */

import { lookup } from 'node:dns/promises'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { invalidArgument } from '@rollcall/protocol'
import { isSystemError, type Clock, type Logger, type Random } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import {
  findEtcd,
  isUntested,
  launchProblem,
  type OwnMemberOptions,
} from '../../engines/etcd/index.ts'
import type { NodeCertificate } from '../../security/index.ts'
import { downloadFolders } from './downloaded-etcd.ts'
import { MEMBER_FOLDER } from './member-folder.ts'

export interface MemberSettingsOptions {
  readonly config: Pick<Config, 'id' | 'raft' | 'advertise' | 'etcdBin'>
  /** The data folder of the node. */
  readonly folder: string
  readonly certificate: NodeCertificate | undefined
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

export { MEMBER_FOLDER }

const ALL_INTERFACES: ReadonlySet<string> = new Set(['0.0.0.0', '[::]'])

/** Returns undefined for a node without `--raft`. */
export async function memberSettings(
  options: MemberSettingsOptions,
): Promise<Omit<OwnMemberOptions, 'sockets'> | undefined> {
  const { config, folder, certificate: tls, clock, random, log } = options
  const { id: name, raft, etcdBin: configured } = config
  if (raft === undefined) return undefined
  const member = join(folder, MEMBER_FOLDER)
  const program = await findEtcd({
    configured,
    path: process.env['PATH'] ?? '',
    folders: downloadFolders(fileURLToPath(import.meta.url)),
    fits: async (found) =>
      (await launchProblem({ folder: member, program: found, tls })) === undefined,
    system: { platform: process.platform, osRelease: await textOf('/etc/os-release') },
  })
  if (isUntested(program.version)) {
    log.warn({ version: program.version }, 'this release of etcd is newer than the tested ones')
  }
  return {
    name,
    folder: member,
    listen: await listenAddress(raft),
    advertise: advertisedRaft(config),
    program,
    ...(tls && { tls }),
    clock,
    random,
    log,
  }
}

async function textOf(file: string): Promise<string> {
  try {
    return await readFile(file, 'utf8')
  } catch (error) {
    if (isSystemError(error)) return ''
    throw error
  }
}

/** etcd listens only at IP addresses. */
async function listenAddress(raft: string): Promise<string> {
  const { hostname, port } = new URL(`http://${raft}`)
  const { address, family } = await lookup(hostname.replace(/^\[|\]$/g, ''))
  return family === 6 ? `[${address}]:${port}` : `${address}:${port}`
}

/** The address at which other members reach this one. */
export function advertisedRaft({ raft = '', advertise }: MemberSettingsOptions['config']): string {
  const { hostname, port } = new URL(`http://${raft}`)
  if (!ALL_INTERFACES.has(hostname)) return raft
  if (advertise !== undefined) return `${new URL(`http://${advertise}`).hostname}:${port}`
  throw invalidArgument(
    `--raft ${raft} names all interfaces, which other nodes cannot use as an address; add --advertise HOST:PORT.`,
  )
}
