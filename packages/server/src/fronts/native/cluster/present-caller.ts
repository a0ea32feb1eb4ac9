/**
 * The answer of `GET /whoami`.
 *
 * @module
 */

import type { Identity } from '@rollcall/protocol'
import type { Caller } from '../../../security/index.ts'

export function presentCaller(caller: Caller): Identity {
  const { principal, principals, subject, endsAtMs, by, address = null, rights } = caller
  return {
    principal,
    ...(principals && { principals: [...principals] }),
    ...(subject && { subject: subject.id }),
    ...(subject?.user !== undefined && { user: subject.user }),
    ...(endsAtMs !== undefined && { expiresAt: endsAtMs }),
    by,
    address,
    allRights: rights.isAll,
    rules: rulesOf(caller),
  }
}

function rulesOf({ rights, principals = [] }: Caller): Identity['rules'] {
  if (rights.others.length === 0) return [...rights.rules]
  return rights.others.flatMap(({ rules }, at) =>
    rules.map((rule) => ({ principal: principals[at] ?? '', ...rule })),
  )
}
