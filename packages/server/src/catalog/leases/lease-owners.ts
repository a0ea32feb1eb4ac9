/**
 * The owners of leases, `o/<id>`. The record is written in the commit of the lease's own record and
 * ends with it, so a view that has a lease also has its owner. The principals of a subject are in a
 * second record, `b/<id>`, since earlier releases compare the whole value of the first.
 *
 * @module
 */

import type { KeyValue, Operation } from '../engine.ts'
import { bearerKey, ownerKey, parseOwnerKey } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

export interface OwnerFields {
  /** The principal that asks for the lease. */
  readonly owner?: string | undefined
  /** Only if the owner is a subject: the principals for whose limits the lease counts. */
  readonly principals?: readonly string[] | undefined
}

const SEPARATOR = '\n'

/** Returns the record of an owner, unless the node has no principals. */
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
