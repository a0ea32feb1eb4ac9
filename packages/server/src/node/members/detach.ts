/**
 * Turns a copy of a member's data folder into the folder of a single node with the same catalog.
 *
 * Nothing that identifies the cluster or leads to its nodes stays in use. With `--raft`, the node
 * then founds a new cluster, like any node that has run alone. `cluster.json` is moved last, and
 * hides the new catalog until then, so an interrupted run can be repeated.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, readdir, rename } from 'node:fs/promises'
import { createServer, type AddressInfo } from 'node:net'
import { basename, join, resolve } from 'node:path'
import { invalidArgument, RegistryError } from '@rollcall/protocol'
import { invariant, type Surroundings } from '@rollcall/runtime'
import { firstRevision, lastingContent } from '../../catalog/index.ts'
import type { Config } from '../../config/index.ts'
import {
  AnyMember,
  openEtcdEngine,
  OwnMember,
  readCluster,
  unlessFailed,
} from '../../engines/etcd/index.ts'
import { openLmdbEngine } from '../../engines/lmdb/index.ts'
import { issueCertificate } from '../../security/index.ts'
import { DataFolder } from '../data-folder/data-folder.ts'
import { fileTime } from './given-up.ts'
import { memberSettings } from './member-settings.ts'
import { clusterFile, MEMBER_FOLDER } from './records.ts'
import { SocketFolder } from './socket-folder.ts'

const LOOPBACK = '127.0.0.1'
/** Collects the files of the cluster until all of them are moved. */
const UNFINISHED = 'detaching'
/** These files have the addresses of the cluster's clients, and of the nodes of other zones. */
const INSTANCE_FILES = /^(?:instances|zones)\b.*\.ndjson$/

export interface DetachOptions extends Surroundings {
  readonly config: Config
}

export interface DetachedFolder {
  readonly folder: string
  /** The folder that now has the files of the cluster. Moving them back undoes the change. */
  readonly previous: string
}

/** Rejects with a `RegistryError` if a node uses the folder, or if the folder has no member. */
export async function detachFolder(options: DetachOptions): Promise<DetachedFolder> {
  const { config, clock, log } = options
  const folder = resolve(config.data)
  const unfinished = join(folder, UNFINISHED)
  const hasMember = existsSync(join(folder, MEMBER_FOLDER))
  if (!hasMember && !existsSync(unfinished)) {
    throw invalidArgument(
      `The folder "${folder}" has no member of a catalog, or is detached already; use a copy of the data folder of a node with --raft.`,
    )
  }
  await using _lock = await DataFolder.open(folder, log)
  if (hasMember) await readMember(folder, options, (url) => copyCatalog(url, folder, options))
  await mkdir(unfinished, { recursive: true, mode: 0o700 })
  const names = await readdir(folder)
  const ofInstances = names.filter((name) => INSTANCE_FILES.test(name))
  for (const name of [...ofInstances, MEMBER_FOLDER, basename(clusterFile(folder).path)]) {
    if (names.includes(name)) await rename(join(folder, name), join(unfinished, name))
  }
  const previous = join(folder, `detached-${fileTime(clock.wallMs())}`)
  await rename(unfinished, previous)
  return { folder, previous }
}

/** Runs a copy of the member's database in an etcd without peers, while `read` uses it. */
async function readMember(
  folder: string,
  options: DetachOptions,
  read: (url: string) => Promise<void>,
): Promise<void> {
  // etcd needs a raft port. With a random secret, no other process can use that port.
  const certificate = await issueCertificate(randomUUID(), [LOOPBACK])
  const config = { ...options.config, raft: await unusedAddress() }
  const settings = await memberSettings({ ...options, config, folder, certificate })
  invariant(settings !== undefined, 'a node with a raft address has a member')
  await using sockets = await SocketFolder.open(folder, options.clock)
  await using member = new OwnMember({ ...settings, sockets: sockets.path })
  await member.inspectCopy(read)
}

/** Replaces the folder's own catalog, which a node in a cluster does not use, with the one at `url`. */
async function copyCatalog(url: string, folder: string, options: DetachOptions): Promise<void> {
  const { config, ...surroundings } = options
  const { id: node, etcdPrefix: prefix } = config
  using member = new AnyMember([url], options.clock)
  // With a wrong prefix, the engine would create an empty catalog.
  const state = await unlessFailed(readCluster(member.ask, prefix, { token: '', foundedAtMs: 0 }))
  if (!state || state.identity.token === '') {
    throw new RegistryError(
      'precondition_failed',
      `The member in "${folder}" has no readable catalog below the prefix ${prefix}; pass the configuration of its node with --config, or copy the folder of another member.`,
    )
  }
  await using source = await openEtcdEngine({
    ...surroundings,
    node,
    prefix,
    access: { endpoints: [url] },
  })
  await using snapshot = await source.snapshot()
  const startRevision = firstRevision(options.clock.wallMs())
  await using target = await openLmdbEngine({
    ...surroundings,
    startRevision,
    folder: join(folder, 'catalog'),
  })
  await target.restore(lastingContent(snapshot), new AbortController().signal)
}

async function unusedAddress(): Promise<string> {
  const server = createServer().listen(0, LOOPBACK)
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return `${LOOPBACK}:${port}`
}
