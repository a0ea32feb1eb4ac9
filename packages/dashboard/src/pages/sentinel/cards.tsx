/**
 * The cards with the charts of calls, which all time ranges share.
 *
 * @module
 */

import {
  loggedName,
  type SentinelMetrics,
  type SentinelPoint,
  type SentinelRules,
} from '@rollcall/protocol'
import { Fragment, type ReactNode } from 'react'
import type { Span } from '../../model/chart.ts'
import { resourceOf } from '../../model/rule-form.ts'
import { ruleSentence } from '../../model/rule-sentence.ts'
import { changesFor, changeText, type Change, type Mark } from '../../model/time-axis.ts'
import { Chart } from '../../parts/chart.tsx'
import { closeDialog, openDialog } from '../../parts/dialog.tsx'
import { to } from '../../parts/route.ts'
import { useSteadyRows } from '../../parts/steady-rows.ts'
import { count, some } from '../../parts/text.tsx'
import { ChartLimit } from './chart-limit.tsx'
import { openHistory } from './history.tsx'

export interface TabProps {
  readonly app: string
  /** The text in the filter. */
  readonly q: string
  readonly stored: readonly SentinelRules[]
}

export interface CallsProps extends TabProps {
  /** The resource to show. Empty to show the busiest resources. */
  readonly resource: string
  readonly since: string
  /** The label of the time range `since`. */
  readonly range: string
  /** Changes whenever the rules change. */
  readonly rulesVersion: string | undefined
}

interface Shown extends CallsProps {
  readonly span: Span
  readonly changes: readonly Change[]
}

interface CardsProps extends Shown, Pick<SentinelMetrics, 'resources' | 'total'> {
  readonly limit: number
  readonly setLimit: (limit: number) => void
}

export const CHARTS = 6
const CHARTS_MAX = 48
/** The maximum number of changes that a mark's tooltip lists. */
const NAMED_MAX = 3
/** Fetchers sum the calls of all resources beyond their resource limit under this name. */
const OTHERS = '__other__'

export function ResourceCards({
  resources,
  total,
  limit,
  setLimit,
  ...shown
}: CardsProps): ReactNode {
  const { app, since, stored, span, changes } = shown
  const { all, freeze, release } = useSteadyRows(resources, (one) => one.resource)
  const cards =
    shown.resource && all.length === 0 ? [{ resource: shown.resource, points: [] }] : all
  return (
    <div onPointerMove={freeze} onPointerLeave={release}>
      {cards.map(({ resource, points }) => (
        <CallsCard
          key={resource}
          {...shown}
          points={points}
          changes={changesFor(changes, span, resource)}
        >
          <h2>
            <a href={to('application', { name: app, resource, since })}>{resource}</a>
            <small>
              {resource === OTHERS
                ? 'Rarely used resources beyond the limit on the number of resources'
                : rulesOn(loggedName(resource), stored, loggedName)}
            </small>
          </h2>
          {resource !== OTHERS && <ChartLimit {...{ app, resource }} />}
        </CallsCard>
      ))}
      {total > all.length && limit < CHARTS_MAX && (
        <button onClick={() => setLimit(2 * limit)}>Show more</button>
      )}
    </div>
  )
}

/** A card with the charts of calls and response times. `children` is the card's heading. */
export function CallsCard({
  app,
  children,
  ...chart
}: Shown & { readonly points: readonly SentinelPoint[]; readonly children: ReactNode }): ReactNode {
  return (
    <section className="card">
      <div className="titled">{children}</div>
      <div className="charts">
        <Chart
          {...chart}
          title="Calls a second"
          series={['passed', 'blocked', 'failed']}
          showMarks={(marks) => <Marks {...{ app, marks }} />}
        />
        <Chart {...chart} title="Mean response time" series={['responseMs']} />
      </div>
    </section>
  )
}

/** `nameOf` converts the resource of a rule before it is compared. */
export function rulesOn(
  resource: string,
  stored: readonly SentinelRules[],
  nameOf: (name: string) => string = (name) => name,
): string {
  const sentences = stored.flatMap(({ kind, rules }) =>
    rules
      .filter((rule) => nameOf(resourceOf(rule)) === resource)
      .map((rule) => ruleSentence(kind, rule)),
  )
  return sentences.join('. ')
}

function Marks({
  app,
  marks,
}: {
  readonly app: string
  readonly marks: readonly Mark[]
}): ReactNode {
  return marks.map(({ place, changes }) => {
    const left = `${100 * place}%`
    const lines = changes.slice(0, NAMED_MAX).map(changeText)
    if (changes.length > NAMED_MAX) lines.push(`and ${changes.length - NAMED_MAX} more`)
    return (
      <Fragment key={changes[0].revision}>
        <button
          className="mark"
          style={{ left }}
          aria-label={`${count(changes.length, 'change')}. ${lines.join('; ')}`}
          onClick={() => openChanges(app, changes)}
        >
          <b>{changes.length}</b>
        </button>
        <span className="tip" style={{ left, translate: `-${left}` }} aria-hidden>
          {lines.join('\n')}
        </span>
      </Fragment>
    )
  })
}

function openChanges(app: string, changes: Mark['changes']): void {
  if (changes.length === 1) return openHistory({ app, kind: changes[0].kind })
  openDialog(
    'Changes of rules',
    <>
      <ul className="hits changes">
        {changes.map((change) => (
          <li key={`${change.kind} ${change.revision}`}>
            <span>
              {changeText(change)}
              <small className="clipped">{some(change.resources)}</small>
            </span>
            <button onClick={() => openHistory({ app, kind: change.kind })}>History</button>
          </li>
        ))}
      </ul>
      <div className="actions">
        <button onClick={closeDialog}>Close</button>
      </div>
    </>,
  )
}
