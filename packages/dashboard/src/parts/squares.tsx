/**
 * Instances as small squares. Each state has its own shape besides its colour.
 *
 * @module
 */

import {
  originalName,
  zoneAndIdOf,
  type RollGroup,
  type RollState,
  type ServiceRoll,
} from '@rollcall/protocol'
import type { ReactNode } from 'react'
import {
  DOUBTS,
  FAILING,
  STATE_NAMES,
  total,
  type Doubt,
  type ShownState,
} from '../model/health.ts'
import { to, toInstance } from './route.ts'
import { number } from './text.tsx'

const STATES = Object.keys(STATE_NAMES).filter(
  (state) => !DOUBTS.includes(state as Doubt),
) as RollState[]
const SQUARES_MAX = 100

/**
 * Draws a square for each instance of a service. Clicking a square is only a shortcut: keyboard
 * users reach the same pages through the service's page.
 */
export function Squares({
  roll: { env, service, groups, warnings = [], overdue },
}: {
  readonly roll: ServiceRoll
}): ReactNode {
  const states = statesIn(groups)
  const doubts = new Map<string, Doubt>([
    ...warnings.map((one) => [zoneAndIdOf(one), 'warning'] as const),
    ...(overdue?.instances ?? []).map((one) => [zoneAndIdOf(one), 'overdue'] as const),
  ])
  const squaresOf = (state: RollState): ReactNode[] => {
    const known = groups.flatMap((group) =>
      group.state === state ? group.ids.map((id) => ({ zone: group.zone, id })) : [],
    )
    const squares = known.slice(0, SQUARES_MAX).map(({ zone, id }) => {
      const key = zoneAndIdOf({ zone, id })
      const shown = FAILING.includes(state) ? state : (doubts.get(key) ?? state)
      return (
        <i
          key={key}
          className={`square ${shown}`}
          title={`${originalName(id)} in ${zone}: ${STATE_NAMES[shown]}`}
          onClick={() => location.assign(toInstance({ env, service, zone, id }))}
        />
      )
    })
    const more = total(groups, state) - squares.length
    const rest = (
      <small key={state} onClick={() => location.assign(to('service', { env, service }))}>
        +{number(more)}
      </small>
    )
    return more === 0 ? squares : [...squares, rest]
  }
  return (
    <div
      className="squares"
      role="img"
      aria-label={states.map((state) => `${total(groups, state)} ${STATE_NAMES[state]}`).join('; ')}
    >
      {states.flatMap(squaresOf)}
    </div>
  )
}

function statesIn(groups: readonly RollGroup[]): RollState[] {
  return STATES.filter((state) => total(groups, state) > 0)
}

export function State({
  state,
  children = STATE_NAMES[state],
}: {
  readonly state: ShownState
  readonly children?: ReactNode
}): ReactNode {
  return (
    <span className="state">
      <i className={`square ${state}`} />
      {children}
    </span>
  )
}

/** Explains the states that occur, each with a link to its services. */
export function Legend({
  groups,
  doubts,
  href,
}: {
  readonly groups: readonly RollGroup[]
  readonly doubts: readonly Doubt[]
  readonly href: (state: ShownState) => string
}): ReactNode {
  return (
    <p className="legend">
      {statesIn(groups).map((state) => (
        <a key={state} href={href(state)}>
          <State state={state}>
            {number(total(groups, state))} {STATE_NAMES[state]}
          </State>
        </a>
      ))}
      {doubts.map((state) => (
        <a key={state} href={href(state)}>
          <State state={state} />
        </a>
      ))}
    </p>
  )
}
