/**
 * Makes the content of a rolled-back etcd the active generation again, with a higher base. Nodes of
 * all releases take that for a restore. Nothing is copied, so no concurrent write is lost.
 *
 * @module
 */

import { chunksOf } from '@rollcall/runtime'
import type { EtcdClient } from '../client/etcd-client.ts'
import type { EtcdKeyValue, KeySpan, RequestOp } from '../client/messages.ts'
import { METHODS } from '../client/methods.ts'
import { isActive } from '../commits/compare-request.ts'
import { encodeGeneration, type Generation } from '../generation.ts'
import type { Keyspace } from '../keyspace.ts'

/** More revisions than other nodes can have seen beyond this node. */
const REVISION_LEAP = 100_000_000
const DELETES_TOGETHER = 100

export interface ReactivateOptions {
  readonly client: EtcdClient
  readonly keyspace: Keyspace
  /** Whether a key stays valid when all revisions rise by the same amount. */
  readonly isLasting: (key: string) => boolean
  /** Lists the current keys of a span, in chunks. */
  readonly keysIn: (span: KeySpan) => AsyncIterable<readonly EtcdKeyValue[]>
}

/**
 * Afterwards, each key has a revision of the engine above `seenRevision`. Several nodes may call this
 * at once, and the first to finish stops the others. Rejects with a `RegistryError`.
 */
export async function reactivate(
  { client, keyspace, isLasting, keysIn }: ReactivateOptions,
  generation: Generation,
  seenRevision: number,
): Promise<void> {
  const { number } = generation
  const write = async (success: readonly RequestOp[]): Promise<boolean> => {
    const compare = [isActive({ keyspace, generation })]
    return (await client.read(METHODS.txn, { compare, success })).succeeded
  }
  for await (const chunk of keysIn(keyspace.below(number, ''))) {
    const deletes = chunk
      .filter(({ key }) => !isLasting(keyspace.keyOf(number, key) ?? ''))
      .map(({ key }) => ({ request_delete_range: { key } }))
    for (const some of chunksOf(deletes, DELETES_TOGETHER)) {
      if (!(await write(some))) return
    }
  }
  const value = encodeGeneration({ number, base: seenRevision + REVISION_LEAP })
  await write([{ request_put: { key: keyspace.generation, value } }])
}
