/**
 * Draws a service between its consumers and its dependencies. The boxes are lists of links, so
 * keyboard and screen reader users need no separate view. Only the connecting lines are an image.
 *
 * @module
 */

import {
  FAILING_STATES,
  originalName,
  type Neighbour,
  type ServiceConsumers,
  type ServiceDependencies,
  type TrafficState,
} from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { State } from '../../parts/squares.tsx'
import { count, number } from '../../parts/text.tsx'
import { LastSeen, ServiceLink } from './callers.tsx'

type Dependency = ServiceDependencies['dependencies'][number]
type Counts = Pick<Dependency, 'up' | 'total' | 'notUp'>

export interface Usage {
  readonly consumers: ServiceConsumers
  readonly uses: ServiceDependencies
}

interface Box {
  readonly key: string
  /** The CSS classes of the box and of its line. */
  readonly look: string
  readonly content: ReactNode
}

/** The maximum number of services drawn on each side. A list below the drawing has all of them. */
const DRAWN_MAX = 7

export function Neighbourhood({
  consumers: { env, service, services, unnamed, readAllTotal },
  uses: { dependencies, readsAll },
  health,
}: Usage & { readonly health: Counts }): ReactNode {
  const left = [
    ...services.slice(0, DRAWN_MAX).map((one) => boxOf(one, env)),
    ...restOf(services),
    ...note(unnamed > 0 && `${count(unnamed, 'caller')} of no known service`),
    ...note(readAllTotal > 0 && `Perhaps ${count(readAllTotal, 'caller')} fetching all services`),
  ]
  const right = [
    ...dependencies.slice(0, DRAWN_MAX).map((one) => boxOf(one, env)),
    ...restOf(dependencies),
    ...note(readsAll && 'Perhaps any service, since it fetches them all'),
  ]
  return (
    <>
      <div className="neighbourhood">
        <Side title="Used by" boxes={left} isLeft />
        <div className="centre">
          <b>{originalName(service)}</b>
          <Health {...health} />
        </div>
        <Side title="Uses" boxes={right} />
      </div>
      <All title="services that use it" neighbours={services} env={env} />
      <All title="services that it uses" neighbours={dependencies} env={env} />
    </>
  )
}

function boxOf(one: Neighbour | Dependency, env: string): Box {
  const isGuess = one.by === 'address'
  return {
    key: `${one.env} ${one.service}`,
    look: `${isGuess ? 'guess' : ''} ${isBroken(one) ? 'broken' : ''}`,
    content: (
      <>
        <ServiceLink {...one} from={env} />
        {'up' in one && <Health {...one} />}
        <small>
          {count(one.callers, 'caller')}, <LastSeen {...one} />
          {isGuess && ', guessed from the address'}
        </small>
      </>
    ),
  }
}

function isBroken(one: Neighbour | Dependency): boolean {
  return 'up' in one && one.up === 0
}

function restOf(all: readonly (Neighbour | Dependency)[]): Box[] {
  const rest = all.slice(DRAWN_MAX)
  const broken = rest.filter(isBroken).length
  const ofThem = broken > 0 ? `, ${number(broken)} without an instance up` : ''
  return note(
    rest.length > 0 && count(rest.length, 'more service') + ofThem,
    broken > 0 ? 'broken' : '',
  )
}

function note(text: string | false, look = 'guess'): Box[] {
  return text ? [{ key: text, look, content: <span className="soft">{text}</span> }] : []
}

function Health({ up, total, notUp = {} }: Counts): ReactNode {
  const [failing] = FAILING_STATES.filter((state) => notUp[state])
  const [first = 'down'] = Object.keys(notUp) as TrafficState[]
  if (up > 0)
    return (
      <State state={failing ? 'warning' : 'up'}>{`${number(up)} of ${number(total)} up`}</State>
    )
  return <State state={failing ?? first}>{total === 0 ? 'no instance' : 'no instance up'}</State>
}

function Side({
  title,
  boxes,
  isLeft,
}: {
  readonly title: string
  readonly boxes: readonly Box[]
  readonly isLeft?: true
}): ReactNode {
  // All boxes have the same height, which is the vertical unit of the SVG.
  const middle = boxes.length / 2
  const lineAt = (y: number): string => {
    const [start, end] = isLeft ? [y, middle] : [middle, y]
    return `M0 ${start}C.5 ${start} .5 ${end} 1 ${end}`
  }
  return (
    <section className={isLeft ? 'left' : 'right'}>
      <h2>{title}</h2>
      {boxes.length === 0 ? (
        <p className="soft">None is known.</p>
      ) : (
        <div className="side">
          <ul aria-label={title}>
            {boxes.map(({ key, look, content }) => (
              <li key={key} className={look}>
                {content}
              </li>
            ))}
          </ul>
          <svg viewBox={`0 0 1 ${boxes.length}`} preserveAspectRatio="none" aria-hidden>
            {boxes.map(({ key, look }, at) => (
              <path key={key} className={look} d={lineAt(at + 0.5)} />
            ))}
          </svg>
        </div>
      )}
    </section>
  )
}

function All({
  title,
  neighbours,
  env,
}: {
  readonly title: string
  readonly neighbours: readonly (Neighbour | Dependency)[]
  readonly env: string
}): ReactNode {
  if (neighbours.length <= DRAWN_MAX) return undefined
  return (
    <details className="neighbours">
      <summary>
        List {number(neighbours.length)} {title}
      </summary>
      <ul>
        {neighbours.map((one) => (
          <li key={`${one.env} ${one.service}`}>
            <ServiceLink {...one} from={env} />
            {isBroken(one) && <small className="reason">no instance up</small>}
          </li>
        ))}
      </ul>
    </details>
  )
}
