import type { CatalogMembers } from '../../operations/catalog-members.ts'

/** A list of the catalog's members that accepts every change, for the calls that need one. */
export const ACCEPTING_MEMBERS: CatalogMembers = {
  identity: undefined,
  own: undefined,
  absence: undefined,
  isSecretRequired: false,
  copyOf: () => undefined,
  add: () => Promise.resolve({ memberId: '4', clusterToken: 't', initialCluster: [] }),
  promote: () => Promise.resolve(),
  remove: () => Promise.resolve(true),
  transfer: () => Promise.resolve('n2'),
  recover: () => Promise.resolve(),
}
