/**
 * The owners of leases, stored as `o/<id>`. The owner record is written in the same commit as the
 * lease's record and expires with it, so a view that has a lease also has its owner. If the owner
 * is a subject, its principals go into a second record, `b/<id>`, because earlier releases compare
 * the whole value of the owner record.
 *
 * @module
 */

import type { KeyValue, Operation } from '../engine.ts'
import { bearerKey, ownerKey, parseOwnerKey } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

export interface OwnerFields {
  /** The principal that asks for the lease. */
  readonly owner?: string | undefined
  /** Set only if the owner is a subject: the principals whose limits the lease counts against. */
  readonly principals?: readonly string[] | undefined
}

const SEPARATOR = '\n'

/** Returns the puts that record a lease's owner. Returns none if the node has no principals. */
export function putOwner(
  node: { readonly hasPrincipals?: boolean | undefined },
  id: number,
  { owner, principals }: OwnerFields,
): Operation[] {
  if (owner === undefined || !node.hasPrincipals) return []
  const put = (key: string, text: string): Operation => ({
    kind: 'put',
    key,
    value: Buffer.from(text),
    lease: id,
  })
  return [
    put(ownerKey(id), owner),
    ...(principals ? [put(bearerKey(id), principals.join(SEPARATOR))] : []),
  ]
}

export class OwnerTable implements Reducer {
  readonly #owners = new Map<number, string>()

  listOf(id: number): readonly string[] {
    return this.get(id)?.split(SEPARATOR) ?? []
  }

  get(id: number): string | undefined {
    return this.#owners.get(id)
  }

  put({ key, value }: KeyValue): void {
    this.#owners.set(parseOwnerKey(key), Buffer.from(value).toString())
  }

  delete(stored: string): void {
    this.#owners.delete(parseOwnerKey(stored))
  }
}
