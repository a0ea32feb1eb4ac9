/**
 * The settings of the etcd that a node runs, from the configuration of the node.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { invalidArgument } from '@rollcall/protocol'
import { withoutRepeats, type ClockAndLog } from '@rollcall/runtime'
import type { Config } from '../../config/index.ts'
import {
  assertMayLaunch,
  clusterRelease,
  findEtcd,
  hasMemberData,
  isUntested,
  launchProblem,
  stepProblem,
  type ClusterVersions,
  type EtcdProgram,
  type OwnMemberOptions,
} from '../../engines/etcd/index.ts'
import type { NodeCertificate } from '../../security/index.ts'
import { ownMemoryFacts, ownMemoryLimit } from '../memory.ts'
import { IncludedEtcd, type EtcdPlaces } from './included-etcd.ts'
import { MEMBER_FOLDER } from './records.ts'

export interface MemberSettingsOptions extends ClockAndLog {
  readonly config: Pick<Config, 'id' | 'raft' | 'advertise' | 'etcdBin' | 'etcdQuotaBytes'>
  /** The data folder of the node. */
  readonly folder: string
  readonly certificate: NodeCertificate | undefined
}

const ALL_INTERFACES: ReadonlySet<string> = new Set(['0.0.0.0', '[::]'])

/**
 * Returns undefined for a node without `--raft`. Throws if a node that has never had a member lacks
 * the etcd program. On any other node, a missing program is only a failure of the member, and the
 * node keeps running.
 */
export async function memberSettings(
  options: MemberSettingsOptions,
): Promise<Omit<OwnMemberOptions, 'sockets'> | undefined> {
  const { config, folder, certificate: tls, clock, log } = options
  const { id: name, raft, etcdBin: configured } = config
  if (raft === undefined) return undefined
  if (process.platform === 'win32') {
    const message =
      'A node on Windows cannot run a member of the catalog; omit --raft, or use Linux, for example in WSL.'
    throw invalidArgument(message, { field: 'raft' })
  }
  const member = join(folder, MEMBER_FOLDER)
  const warnings = withoutRepeats(log, clock)
  const moduleFile = fileURLToPath(import.meta.url)
  const included = IncludedEtcd.find(moduleFile, folder)
  const program: OwnMemberOptions['program'] = async (joined) => {
    const usual = { path: process.env['PATH'] ?? '', folders: downloadFolders(moduleFile) }
    const found = await chooseEtcd({ configured, included, usual, folder: member, tls, joined })
    const { version } = found
    if (isUntested(version))
      warnings.warn({ version }, 'this release of etcd is newer than the tested ones')
    await assertMayLaunch({ folder: member, program: found, tls })
    return found
  }
  if (!existsSync(member)) await program()
  return {
    name,
    folder: member,
    listen: raft,
    advertise: advertisedRaft(config),
    program,
    beforeLaunch: ({ path }) => included.remember(path),
    quotaBytes: config.etcdQuotaBytes,
    memory: {
      nodeLimitBytes: ownMemoryLimit(config),
      machineBytes: ownMemoryFacts(config).machineBytes,
    },
    ...(tls && { tls }),
    clock,
    log,
  }
}

interface EtcdChoice {
  /** The option `etcdBin`. */
  readonly configured: string | undefined
  readonly included: IncludedEtcd
  readonly usual: EtcdPlaces
  /** The folder of the member. */
  readonly folder: string
  readonly tls: NodeCertificate | undefined
  /** The versions of the cluster that a new member joins. */
  readonly joined: ClusterVersions | undefined
}

/** Chooses the program for the next start of a member. If no program fits, it returns an unfit one. */
export async function chooseEtcd(choice: EtcdChoice): Promise<EtcdProgram> {
  const { configured, included, usual, folder, tls, joined } = choice
  const joins = joined && clusterRelease(joined.clusterVersions)
  return await findEtcd({
    configured,
    ...included.placesFor({ hasData: await hasMemberData(folder), joins }, usual),
    included: included.program,
    fits: async (program) =>
      (joined
        ? stepProblem({ program, ...joined })
        : await launchProblem({ folder, program, tls })) === undefined,
  })
}

/** The address at which other members reach this one. */
function advertisedRaft({ raft = '', advertise }: MemberSettingsOptions['config']): string {
  const { hostname, port } = new URL(`http://${raft}`)
  if (!ALL_INTERFACES.has(hostname)) return raft
  if (advertise !== undefined) return `${new URL(`http://${advertise}`).hostname}:${port}`
  throw invalidArgument(
    `--raft ${raft} names all interfaces, which other nodes cannot use as an address; add --advertise HOST:PORT, or list this node in --join by its id or its IP address.`,
  )
}

/** The Debian releases whose etcd may have been downloaded, the newest first. */
const RELEASES = ['trixie', 'bookworm']
/**
 * Matches the path of this module below the project root: as source, compiled, or in the bundle.
 */
const BELOW_ROOT = /\/(?:packages\/server\/(?:src|dist)\/node\/members|dist)\/[^/]+$/
/** A checkout has the script that downloads etcd; an installed package does not. */
const SCRIPT = 'scripts/programs/debian/etcd.ts'

/**
 * Returns the folders into which `npm run etcd` downloads, in the checkout that contains
 * `moduleFile`. It never searches the working directory, because any user may have put a program
 * there.
 */
export function downloadFolders(moduleFile: string): readonly string[] {
  const root = moduleFile.replace(BELOW_ROOT, '/')
  if (!existsSync(join(root, SCRIPT))) return []
  return RELEASES.map((release) => join(root, '.cache/debian/etcd', release, 'usr/bin'))
}
