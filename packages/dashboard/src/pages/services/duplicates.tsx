import { originalName, type Instance } from '@rollcall/protocol'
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

async function duplicateIdsOf(drained: readonly Instance[]): Promise<string[]> {
  const keys = new Set(drained.map(keyOfInstance))
  const ids = new Set<string>()
  for (const instance of drained.slice(0, CHECKED_MAX)) {
    const { env, service, zone, id } = instance
    const { duplicates = [] } = await api().explain({ env, service, zone, id })
    for (const other of duplicates) {
      if (other.status === 'up' && !keys.has(keyOfInstance({ ...instance, ...other })))
        ids.add(originalName(other.id))
    }
  }
  return [...ids]
}
