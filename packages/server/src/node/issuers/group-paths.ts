/**
 * Finds the groups of Keycloak that an access file names without their path. Such an entry works only
 * while tokens omit the paths, and then it also matches `/hr/payments` for `/payments`. The token does
 * not show which group was meant, so a node can only report the entry.
 *
 * @module
 */

import type { AccessList } from '../../security/index.ts'

const KEYCLOAK = /\/realms\/[^/]+$/

/** One sentence for each issuer. */
export function groupPathRisks({ issuers, principals }: AccessList): string[] {
  const rules = [...principals.values()].flatMap(({ claims }) => claims)
  return issuers
    .filter(({ url }) => KEYCLOAK.test(url))
    .flatMap(({ name }) => {
      const groups = rules
        .flatMap(({ issuer, claims }) => (issuer === name ? claims : []))
        .flatMap(([path, value]) => (path.join('.') === 'groups' ? value : []))
      const [first, ...others] = new Set(groups.filter((group) => !group.startsWith('/')))
      if (first === undefined) return []
      const more = others.length > 0 ? ` and ${others.length} more` : ''
      return `The access file names the group "${first}"${more} of the issuer "${name}" without a path, so a subgroup of the same name in Keycloak gets its rights; turn on "Full group path" in the mapper of the client, and write the path, such as "/${first}".`
    })
}
