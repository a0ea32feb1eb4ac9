/**
 * Lists and searches the applications that have machines or rules.
 *
 * @module
 */

import { originalName, type SentinelAppList } from '@rollcall/protocol'
import type { SentinelRuleSets } from '../../catalog/index.ts'
import type { ListedMachine, Listing } from './listing.ts'
import { idOf } from './machine.ts'

export type AppSummary = SentinelAppList['apps'][number]

export interface AppQuery {
  /** Each word must be in the name of the application, or in the address or name of one machine. */
  readonly search: string
  /** The last application of the previous page. */
  readonly after?: string | undefined
  /** Others are omitted. */
  readonly among?: ((app: string) => boolean) | undefined
}

const MATCHES_MAX = 5

/** Sorted by stored name. Yields undefined for each one that the search omits, so that a reader can pause. */
export function* listApps(
  listing: Listing,
  rules: Pick<SentinelRuleSets, 'apps' | 'of'>,
  { search, after = '', among = () => true }: AppQuery,
): Iterable<AppSummary | undefined> {
  const words = search.toLowerCase().match(/\S+/g) ?? []
  for (const app of [...new Set([...listing.apps(), ...rules.apps()])].sort()) {
    if (app <= after || !among(app)) continue
    // A part of an escape is no part of the name, but the whole stored name finds it.
    const name = originalName(app).toLowerCase()
    const rest = words.filter((word) => !name.includes(word) && word !== app.toLowerCase())
    const machines = listing.machines(app)
    const matches = rest.length === 0 ? undefined : matching(machines, rest)
    yield matches?.length === 0
      ? undefined
      : {
          app,
          machines: machines.length,
          healthy: machines.filter(({ isHealthy }) => isHealthy).length,
          kinds: [...rules.of(app).keys()],
          ...(matches && { matches }),
        }
  }
}

/** An exact address or host name comes first, since `10.0.0.1` is also a part of `10.0.0.12`. */
function matching(
  machines: readonly ListedMachine[],
  words: readonly string[],
): AppSummary['matches'] {
  const isExact = ({ ip, hostname }: ListedMachine): boolean =>
    words.includes(ip.toLowerCase()) || words.includes(hostname.toLowerCase())
  return machines
    .filter((machine) => {
      const text = `${idOf(machine)} ${machine.hostname}`.toLowerCase()
      return words.every((word) => text.includes(word))
    })
    .sort((left, right) => Number(isExact(right)) - Number(isExact(left)))
    .slice(0, MATCHES_MAX)
    .map((machine) => ({ id: idOf(machine), hostname: machine.hostname }))
}
