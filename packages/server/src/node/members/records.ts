/**
 * What a node remembers about its cluster and its member.
 *
 * - `<data>/cluster.json`: a node with this file has its catalog in a cluster, not in its folder.
 * - `<data>/member/member.json` describes the etcd data beside it, and is deleted with that data.
 * - `<data>/member/damaged.json` exists if that data is damaged, and keeps the member stopped.
 *
 * Files of release 0.2.0 may lack any optional field, and that release ignores those fields.
 *
 * @module
 */

import { mkdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { RegistryError } from '@rollcall/protocol'
import { Serial, tryJson, unlessMissing } from '@rollcall/runtime'
import { replaceFile } from '@rollcall/runtime/replace-file'
import { Type, type Static, type TSchema } from 'typebox'
import { Value } from 'typebox/value'
import { toRejoin } from '../../engines/etcd/member/member-problems.ts'

const ClusterRecord = Type.Object({
  /** A random token that identifies the cluster. */
  token: Type.String(),
  foundedAtMs: Type.Integer(),
  /** The HTTP addresses of its other nodes, `HOST:PORT`. */
  nodes: Type.Array(Type.String()),
  /** The members of etcd, each with the HTTP address of its node if that is known. */
  members: Type.Optional(
    Type.Array(
      Type.Object({
        ID: Type.String(),
        name: Type.String(),
        peerURLs: Type.Array(Type.String()),
        isLearner: Type.Boolean(),
        http: Type.Optional(Type.String()),
      }),
    ),
  ),
  /** Whether the member of this node still has the data of another cluster, which the node has left. */
  hasStrayMember: Type.Optional(Type.Boolean()),
})
export type ClusterRecord = Readonly<Static<typeof ClusterRecord>>

const MemberRecord = Type.Partial(
  Type.Object({
    /** The id of the member in etcd, and the id of its node. */
    ID: Type.String(),
    node: Type.String(),
    /** The id of its cluster in etcd. Releases before 0.9.0 do not store it. */
    clusterId: Type.String(),
    /** See `MemberHistory`. */
    base: Type.Integer(),
    recoveredAtMs: Type.Integer(),
    /** Whether the member has joined and has no vote yet, so that it cannot serve the engine. */
    isLearner: Type.Boolean(),
    /** Whether a recovery has begun and not finished. */
    isRecovering: Type.Boolean(),
  }),
)
export type MemberRecord = Readonly<Static<typeof MemberRecord>>

const DamageRecord = Type.Object({
  /** The members that agreed on another hash. */
  others: Type.Array(Type.String()),
  /** Whether all nodes were told to read the catalog again. */
  isAnnounced: Type.Boolean(),
})
export type DamageRecord = Readonly<Static<typeof DamageRecord>>

export function clusterFile(folder: string): RecordFile<ClusterRecord> {
  const remedy = 'delete it, and start the node with --join and the address of another node'
  return new RecordFile(join(folder, 'cluster.json'), ClusterRecord, remedy)
}

export function memberFile(folder: string): RecordFile<MemberRecord> {
  return new RecordFile(join(folder, MEMBER_FOLDER, 'member.json'), MemberRecord, 'delete it')
}

export function damageFile(folder: string): RecordFile<DamageRecord> {
  const member = join(folder, MEMBER_FOLDER)
  // Do not advise deleting only this file: the member would serve its damaged database again.
  const remedy = `it marks the database of the member as damaged too, so ${toRejoin(member)}`
  return new RecordFile(join(member, 'damaged.json'), DamageRecord, remedy)
}

/** A JSON file that is replaced as a whole, and its content in memory. */
export class RecordFile<T> {
  readonly path: string
  readonly #schema: TSchema
  readonly #remedy: string
  #value: T | undefined
  readonly #writing = new Serial()

  constructor(path: string, schema: TSchema, remedy: string) {
    this.path = path
    this.#schema = schema
    this.#remedy = remedy
  }

  /** The content of the last read or write; undefined if the file does not exist. */
  get value(): T | undefined {
    return this.#value
  }

  /** Throws `unavailable` for a damaged file. */
  async read(): Promise<void> {
    const text = await unlessMissing(readFile(this.path, 'utf8'))
    this.#value = text === undefined ? undefined : this.#parse(text)
  }

  /** Writes what `change` returns, if it differs from the current value. Updates are serialised. */
  update(change: (value: T | undefined) => T): Promise<void> {
    return this.#writing.run(() => this.#write(change(this.#value)))
  }

  async #write(value: T): Promise<void> {
    if (isDeepStrictEqual(value, this.#value)) return
    await mkdir(dirname(this.path), { recursive: true, mode: 0o700 })
    await replaceFile(this.path, `${JSON.stringify(value)}\n`)
    this.#value = value
  }

  #parse(text: string): T {
    const value = tryJson(text)
    if (Value.Check(this.#schema, value)) return value as T
    const message = `The file "${this.path}" is damaged; ${this.#remedy}.`
    throw new RegistryError('unavailable', message, { details: { file: this.path } })
  }
}

/** The folder of the member in the data folder of the node. */
export const MEMBER_FOLDER = 'member'
