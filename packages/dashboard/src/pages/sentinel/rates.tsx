/**
 * The current calls of a rule's resource on each machine, shown beside the rule's threshold.
 *
 * @module
 */

import { hasCode } from '@rollcall/client/browser'
import type { SentinelActivity, SentinelFigures, SentinelRule } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { readActivity, type RulesAt } from '../../live/sentinel.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { exceedsLimit, FIGURE_TITLES, figureText, measuredResource } from '../../model/activity.ts'
import { State } from '../../parts/squares.tsx'
import { count, quoted, some } from '../../parts/text.tsx'
import { SharedLogs } from './shared-logs.tsx'

type RatesProps = RulesAt & { readonly rule: SentinelRule }
type MachineRow = NonNullable<SentinelActivity['byMachine']>[number]
type Figures = readonly (keyof SentinelFigures)[]

const RATES_MS = 2_000
const MACHINES_SHOWN = 100
const USUAL_FIGURES: Figures = ['passedQps', 'blockedQps', 'threads']
const BREAKER_FIGURES: Figures = ['passedQps', 'failedQps', 'responseMs']

export function CurrentRates(props: RatesProps): ReactNode {
  const { app, kind, rule } = props
  const resource = measuredResource(kind, rule)
  // The answer carries its name, because the user may have typed another name meanwhile.
  const { value, error } = useRead(
    async () => resource && { resource, ...(await readActivity(app, { resource })) },
    [resource, useEvery(RATES_MS)],
  )
  if (!resource || hasCode(error, 'route_not_found')) return null
  const absent = value ? value.missing.filter(({ sharedLog }) => !sharedLog) : []
  return (
    <div className="rates" role="group" aria-label="Current calls" tabIndex={0}>
      {error && <small>The current calls are unknown. {error.message}</small>}
      {absent.length > 0 && (
        <small>Missing or incomplete: {some(absent.map(({ machine }) => machine))}</small>
      )}
      <SharedLogs missing={value ? value.missing : []} />
      {value && value.total === 0 && (
        <small>No machine has reported a call of {quoted(value.resource)}.</small>
      )}
      {value && value.total > 0 && (
        <MachineRates {...props} resource={value.resource} machines={value.byMachine ?? []} />
      )}
    </div>
  )
}

function MachineRates({
  kind,
  rule,
  resource,
  machines,
}: RatesProps & {
  readonly resource: string
  readonly machines: readonly MachineRow[]
}): ReactNode {
  const figures = kind === 'degrade' ? BREAKER_FIGURES : USUAL_FIGURES
  const isAbove = (row: MachineRow): boolean => kind === 'flow' && exceedsLimit(rule, row)
  const above = machines.filter(isAbove).length
  return (
    <>
      <small>
        All current calls of {quoted(resource)} on {count(machines.length, 'machine')}.
        {above > 0 && ` They exceed this limit on ${count(above, 'machine')}.`}
        {machines.length > MACHINES_SHOWN && ` These are the ${MACHINES_SHOWN} busiest.`}
      </small>
      <table>
        <thead>
          <tr>
            <th>Machine</th>
            {figures.map((figure) => (
              <th key={figure} className="end">
                {FIGURE_TITLES[figure]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {machines.slice(0, MACHINES_SHOWN).map((row) => (
            <tr key={row.machine}>
              <td>
                {row.machine} <bdi className="soft wide">{row.hostname}</bdi>{' '}
                {isAbove(row) && <State state="held">above the limit</State>}
              </td>
              {figures.map((figure) => (
                <td key={figure} className="end">
                  {figureText(row[figure])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}
