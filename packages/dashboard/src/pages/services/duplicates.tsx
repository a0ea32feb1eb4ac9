import { originalName, tradedIdWarning, type Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { keyOfInstance } from '../../model/drain.ts'
import { some } from '../../parts/text.tsx'

/** Each instance needs a request, so only the first instances of a large selection are checked. */
const CHECKED_MAX = 100
const IDS_MAX = 8

/** Warns in the dialog of a drain if other registrations keep sending traffic to the same programs. */
export function Duplicates({ drained }: { readonly drained: readonly Instance[] }): ReactNode {
  const { value: ids = [] } = useRead(() => duplicateIdsOf(drained), [])
  return (
    ids.length > 0 && (
      <p className="caution" role="status">
        The same address is also registered as {some(ids, IDS_MAX)}, and still gets traffic that
        way.
      </p>
    )
  )
}

/** Warns in the dialog of a drain if the drain may pass to another program after a restart. */
export function TradedIds({ drained }: { readonly drained: readonly Instance[] }): ReactNode {
  const { value: warning } = useRead(async () => {
    const [first] = drained.filter(({ id, hostname }) => hostname !== '' && id.startsWith(hostname))
    if (!first) return undefined
    const { instances = [] } = (await api().service(first.service, { env: first.env })) ?? {}
    return drained
      .slice(0, CHECKED_MAX)
      .map((one) => tradedIdWarning(one, instances))
      .find(Boolean)
  }, [])
  return (
    warning && (
      <p className="caution" role="status">
        {warning}
      </p>
    )
  )
}

async function duplicateIdsOf(drained: readonly Instance[]): Promise<string[]> {
  const keys = new Set(drained.map(keyOfInstance))
  const ids = new Set<string>()
  for (const instance of drained.slice(0, CHECKED_MAX)) {
    const { env, service, zone, id } = instance
    const { duplicates = [], agentCopies = [] } = await api().explain({ env, service, zone, id })
    const staysUp = (other: (typeof duplicates)[number]): boolean =>
      other.status === 'up' && !keys.has(keyOfInstance({ ...instance, ...other }))
    for (const other of duplicates.filter(staysUp)) ids.add(originalName(other.id))
    for (const copy of agentCopies.filter(staysUp))
      ids.add(`${originalName(copy.id)} of ${originalName(copy.service)}`)
  }
  return [...ids]
}
