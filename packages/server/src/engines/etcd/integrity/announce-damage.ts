import { METHODS } from '../client/methods.ts'
import { Keyspace } from '../keyspace.ts'
import type { Ask } from '../member/any-member.ts'

/**
 * Makes all nodes read the catalog again, since any of them may have loaded it from the damaged
 * member of `node`. Call it after that member has stopped. Rejects with an `EtcdFailure`.
 */
export async function announceDamage(ask: Ask, prefix: string, node: string): Promise<void> {
  const put = { key: new Keyspace(prefix).damaged, value: Buffer.from(node) }
  await ask(METHODS.txn, { compare: [], success: [{ request_put: put }] })
}
