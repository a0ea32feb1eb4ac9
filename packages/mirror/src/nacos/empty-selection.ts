/**
 * Explains why `--namespace` or `--group` selects nothing. Nacos answers an unknown name with an empty
 * list. That is no error, since clients may register in a namespace that nobody has created.
 *
 * @module
 */

import { NACOS_PUBLIC, unlessCode } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import type { Endpoint } from '../endpoint.ts'
import { FINGERPRINT_KEY, objectOf, stringIn, type SideEntry } from '../side.ts'
import { partsOf, type CatalogSelection } from './nacos-catalog.ts'

const NAMESPACES_PATHS = ['/v3/admin/core/namespace/list', '/v1/console/namespaces']

interface Selection extends Pick<CatalogSelection, 'groups'> {
  readonly namespace: string
  readonly endpoint: Pick<Endpoint, 'send'>
}

/** Returns a warning for the namespace, or for each group, if its name may be wrong. */
export async function emptySelectionWarnings(
  { endpoint, namespace, groups = [] }: Selection,
  hosts: readonly SideEntry[],
): Promise<string[]> {
  const originals = hosts.filter(({ metadata }) => !(FINGERPRINT_KEY in metadata))
  if (originals.length === 0 && namespace !== NACOS_PUBLIC) {
    const names = await readNamespaces(endpoint)
    if (!names?.has(namespace)) return [namespaceWarning(namespace, names)]
  }
  const used = new Set(hosts.map(({ service }) => partsOf(service).group))
  return groups
    .filter((group) => !used.has(group))
    .map(
      (group) =>
        `Nacos lists nothing to copy in the group "${group}" of the namespace "${namespace}". Check --group, which is case-sensitive.`,
    )
}

function namespaceWarning(
  namespace: string,
  names: ReadonlyMap<string, string> | undefined,
): string {
  const fact = names
    ? `Nacos has no namespace with the id "${namespace}".`
    : `Nacos lists nothing to copy in the namespace "${namespace}".`
  const [id] = [...(names ?? [])].find(([, name]) => name === namespace) ?? []
  return id === undefined
    ? `${fact} Check that --namespace has the id that Nacos' console shows, not the name.`
    : `${fact} For the namespace with that name, give --namespace ${id}.`
}

/** Returns the names of the namespaces by their ids, or undefined if Nacos does not tell them. */
async function readNamespaces(
  endpoint: Selection['endpoint'],
): Promise<Map<string, string> | undefined> {
  for (const path of NAMESPACES_PATHS) {
    const answer = await unlessCode('unavailable', () => endpoint.send('GET', path))
    const { data } = objectOf(answer && tryJson(answer.text))
    if (!Array.isArray(data)) continue
    const items = data.map(objectOf)
    return new Map(
      items.map((one) => [stringIn(one['namespace']), stringIn(one['namespaceShowName'])]),
    )
  }
  return undefined
}
