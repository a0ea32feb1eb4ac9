/**
 * The error for a change of the members of a catalog that this registry does not manage.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import type { Catalog } from '../../operations/index.ts'
import { refusal } from '../../http/problem.ts'

/** Covers engines of one machine and an external etcd. */
export function notACluster(catalog: Pick<Catalog, 'status'>): RegistryError {
  const { engine } = catalog.status()
  const message =
    engine === 'etcd'
      ? 'The catalog of this node is stored in an external etcd; change its members there.'
      : `The catalog of this node is stored on one machine (engine ${engine}) and cannot have other members.`
  return refusal('not_a_cluster', message, { engine })
}
