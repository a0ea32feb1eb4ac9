/**
 * The current page, which is in the fragment of the address: `#service?env=prod&service=orders`.
 *
 * @module
 */

import { Store } from '../live/store.ts'
import { mayLeave } from './drafts.ts'

export type PageName =
  | 'services'
  | 'service'
  | 'instance'
  | 'changes'
  | 'machines'
  | 'machine'
  | 'namespaces'
  | 'resource'
  | 'import'
  | 'keys'
  | 'key'
  | 'transfer'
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
  | 'audit'
  | 'principals'
  | 'principal'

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
      | 'columns'
      | 'sort'
      | 'q'
      | 'tag'
      | 'version'
      | 'meta'
      | 'tab'
      | 'line'
      | 'resource'
      | 'mode'
      | 'state'
      | 'person'
      | 'principal'
      | 'area'
      | 'since'
      | 'until'
      | 'refused'
      | 'cursor'
      | 'kind'
      | 'machine'
      | 'prefix'
      | 'only'
      | 'target',
      string
    >
  >
>

export interface Route {
  readonly page: string
  readonly params: Params
  /**
   * Counts navigations. Changing a filter is not a navigation, so the filter field keeps the focus.
   */
  readonly visit: number
}

export const route = new Store(parse(0))

/**
 * The history entry that is shown. Each entry stores its position in the history as its state, so
 * that the router can undo a navigation.
 */
let shown = keepEntry(placeOfEntry() ?? 0)

addEventListener('hashchange', () => {
  if (location.hash === shown.hash) return
  const place = placeOfEntry() ?? shown.place + 1
  if (mayLeave()) {
    shown = keepEntry(place)
    route.set(parse(route.value.visit + 1))
  } else history.go(shown.place - place || -1)
})
// Navigating to an entry with the same URL, or following a link to that URL, causes no
// `hashchange`.
addEventListener('popstate', () => {
  if (location.hash === shown.hash) shown = keepEntry(placeOfEntry() ?? shown.place)
})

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

export function toResource(
  at: Required<Pick<Params, 'type' | 'ns' | 'id'>> & { readonly template?: boolean },
): string {
  const { type, ns, id, template } = at
  return to('resource', { type, ns, id, template: template ? '1' : '' })
}

/** Changes the URL parameters of the current page without adding a history entry. */
export function refine(changes: Params): void {
  const { page, params, visit } = route.value
  shown = keepEntry(shown.place, to(page as PageName, { ...params, ...changes }))
  route.set(parse(visit))
}

function placeOfEntry(): number | undefined {
  const state: unknown = history.state
  return typeof state === 'number' ? state : undefined
}

function keepEntry(place: number, url?: string): { readonly place: number; readonly hash: string } {
  history.replaceState(place, '', url)
  return { place, hash: location.hash }
}

function parse(visit: number): Route {
  const [page, query] = location.hash.slice(1).split('?')
  return { page: page || 'services', params: Object.fromEntries(new URLSearchParams(query)), visit }
}
