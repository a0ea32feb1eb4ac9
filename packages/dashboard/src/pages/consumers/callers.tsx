/**
 * Components that are shared by the lists of a service's consumers and of a key's watchers.
 *
 * @module
 */

import { originalName, type Consumer, type Coverage, type Neighbour } from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import { to } from '../../parts/route.ts'
import { Ago, Sentence } from '../../parts/text.tsx'

/** The polling interval for callers. Look-ups cause no events, and each read asks every node. */
export const CALLERS_MS = 15_000

/**
 * A link to a service. It names the service's env only if that differs from `from`, the page's env.
 */
export function ServiceLink({
  env,
  service,
  from,
}: Pick<Neighbour, 'env' | 'service'> & { readonly from: string | undefined }): ReactNode {
  return (
    <a href={to('service', { env, service, tab: 'consumers' })}>
      {originalName(service)}
      {env !== from && ` in ${originalName(env)}`}
    </a>
  )
}

export function ServicesOf({
  caller: { services, by },
  from,
}: {
  readonly caller: Consumer
  readonly from: string | undefined
}): ReactNode {
  if (services.length === 0) return <span className="soft">unknown service</span>
  return (
    <>
      {services.map((one, at) => (
        <Fragment key={at}>
          {at > 0 && (by === 'address' ? ' or ' : ', ')}
          <ServiceLink {...one} from={from} />
        </Fragment>
      ))}
      {by === 'address' && <small>guessed from the address</small>}
    </>
  )
}

export function LastSeen({ watching, lastAt }: Pick<Consumer, 'watching' | 'lastAt'>): ReactNode {
  return watching ? 'watching' : <Ago at={lastAt} />
}

/** Shows the node's caveats about what the answers may be missing. */
export function Caveats({ of }: { readonly of: readonly (Coverage | undefined)[] }): ReactNode {
  const caveats = new Set(of.flatMap((answer) => answer?.caveats ?? []))
  return Array.from(caveats, (caveat) => (
    <p key={caveat} className="soft">
      <Sentence text={caveat} />
    </p>
  ))
}

/**
 * Gives each row a unique key. Two callers may look identical, because the node omits names that
 * the principal may not read.
 */
export function keyed<Row extends Consumer>(rows: readonly Row[]): (Row & { key: string })[] {
  const seen = new Map<string, number>()
  return rows.map((row) => {
    const look = JSON.stringify([row.address, row.principal, row.protocol, row.services])
    seen.set(look, (seen.get(look) ?? 0) + 1)
    return { ...row, key: `${look} ${seen.get(look)}` }
  })
}
