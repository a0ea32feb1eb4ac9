import type { PrincipalList } from '@rollcall/protocol'
import type { Calls } from './http/calls.ts'

/** Joins the pages from `cursor` on. The list is incomplete if a node failed for any page. */
export async function readPrincipals(calls: Calls, cursor?: string): Promise<PrincipalList> {
  const { next, ...page } = (await calls.send('GET /principals', { query: { cursor } })).body
  if (next === null) return page
  const rest = await readPrincipals(calls, next)
  return { ...(page.complete ? rest : page), principals: page.principals.concat(rest.principals) }
}
