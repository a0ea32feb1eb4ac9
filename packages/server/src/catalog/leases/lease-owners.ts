/**
 * The owners of leases, `o/<id>`. The record is written in the commit of the lease's own record and
 * ends with it, so a view that has a lease also has its owner.
 *
 * @module
 */

import type { KeyValue, Operation } from '../engine.ts'
import { FAMILY, ownerKey, parseOwnerKey } from '../key-schema.ts'
import type { Reducer } from '../view/reducer.ts'

export interface Owned {
  /** The principal that asks for the lease. */
  readonly owner?: string | undefined
}

/** Returns the record of an owner, unless the node has no principals. */
export function putOwner(
  node: { readonly hasPrincipals?: boolean | undefined },
  id: number,
  { owner }: Owned,
): Operation[] {
  if (owner === undefined || !node.hasPrincipals) return []
  return [{ kind: 'put', key: ownerKey(id), value: Buffer.from(owner), lease: id }]
}

export class OwnerTable implements Reducer {
  readonly family = FAMILY.owner
  readonly #owners = new Map<number, string>()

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
