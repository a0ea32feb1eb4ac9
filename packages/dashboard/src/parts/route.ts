/**
 * The current page, which is in the fragment of the address: `#service?env=prod&service=orders`.
 *
 * @module
 */

import { Store } from '../live/store.ts'

export type PageName =
  | 'services'
  | 'service'
  | 'instance'
  | 'machines'
  | 'machine'
  | 'namespaces'
  | 'resource'
  | 'import'
  | 'keys'
  | 'key'
  | 'leases'
  | 'lease'
  | 'session'
  | 'leaders'
  | 'groups'
  | 'group'
  | 'sentinel'
  | 'application'
  | 'cluster'
  | 'backup'

export type Params = Readonly<
  Partial<
    Record<
      | 'env'
      | 'service'
      | 'zone'
      | 'id'
      | 'name'
      | 'ns'
      | 'type'
      | 'template'
      | 'q'
      | 'tab'
      | 'resource'
      | 'mode'
      | 'state',
      string
    >
  >
>

export interface Route {
  readonly page: string
  readonly params: Params
  /** Counts navigations. A changed filter is none, so its field keeps the focus. */
  readonly visit: number
}

export const route = new Store(parse(0))
addEventListener('hashchange', () => route.set(parse(route.value.visit + 1)))

export function to(page: PageName, params: Params = {}): string {
  const query = new URLSearchParams(Object.entries(params).filter(([, value]) => value)).toString()
  return `#${page}${query && '?'}${query}`
}

export function toInstance({
  env,
  service,
  zone,
  id,
}: Required<Pick<Params, 'env' | 'service' | 'zone' | 'id'>>): string {
  return to('instance', { env, service, zone, id })
}

/** Changes filters of the current page without an entry in the history. */
export function refine(changes: Params): void {
  const { page, params, visit } = route.value
  history.replaceState(null, '', to(page as PageName, { ...params, ...changes }))
  route.set(parse(visit))
}

function parse(visit: number): Route {
  const [page, query] = location.hash.slice(1).split('?')
  return { page: page || 'services', params: Object.fromEntries(new URLSearchParams(query)), visit }
}
