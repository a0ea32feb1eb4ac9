/**
 * Detects whether each node of the cluster has its own catalog. In that case, a key written on one
 * node does not exist on the others, and two clients can hold the same lock.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import type { preHandlerHookHandler } from 'fastify'
import { refusal } from '../../http/problem.ts'
import type { Catalog, ClusterView } from '../../operations/index.ts'

export interface CatalogOfCluster {
  readonly cluster: Pick<ClusterView, 'hasOthers'>
  readonly catalog: Pick<Catalog, 'status'>
}

export function areSeparate({ cluster, catalog }: CatalogOfCluster): boolean {
  return cluster.hasOthers && catalog.status().engine !== 'etcd'
}

const LOCK_HARM = 'grant the same lock or elect different leaders'

/** Rejects requests that only make sense if all nodes have the same catalog. */
export const mustShareCatalog = mustShare(LOCK_HARM)

/** Rejects writes of Sentinel rules unless all nodes have the same catalog. */
export const mustShareRules = mustShare('send different rules to the machines of one application')

/** The check of `mustShareCatalog`, for a route that grants a lock only with some of its requests. */
export function checkShared(operations: CatalogOfCluster, harm: string = LOCK_HARM): void {
  if (!areSeparate(operations)) return
  const message = `Each node of this cluster has its own catalog, so two nodes could ${harm}. Start the nodes with --raft and --join to share one catalog.`
  throw refusal('catalog_not_shared', message)
}

function mustShare(harm: string): preHandlerHookHandler {
  return ({ operations }, _reply, done) => {
    checkShared(operations, harm)
    done()
  }
}

/**
 * Returns the error for an attempt to change the catalog's members when this registry does not
 * manage them.
 */
export function notACluster(catalog: Pick<Catalog, 'status'>): RegistryError {
  const { engine } = catalog.status()
  const message =
    engine === 'etcd'
      ? 'The catalog of this node is stored in an external etcd; change its members there.'
      : `The catalog of this node is stored on one machine (engine ${engine}) and cannot have other members.`
  return refusal('not_a_cluster', message, { engine })
}
