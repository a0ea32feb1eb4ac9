/**
 * A time chart of the calls or the response time of an application or a resource.
 *
 * @module
 */

import { sentinelTotals, type SentinelPoint } from '@rollcall/protocol'
import { useLayoutEffect, useMemo, useRef, useState, type ReactNode, type RefObject } from 'react'
import {
  axisTop,
  HEIGHT,
  ratesOf,
  rounded,
  stepPath,
  type Series,
  type Span,
} from '../model/chart.ts'
import { marksOf, stepText, ticksOf, type Change, type Mark } from '../model/time-axis.ts'
import { number } from './text.tsx'

interface ChartProps {
  readonly title: string
  readonly series: readonly Series[]
  /** The calls in each step. The totals also count points after the end of `span`. */
  readonly points: readonly SentinelPoint[]
  readonly span: Span
  /** The label of the time range, such as `1 hour`. */
  readonly range: string
  readonly changes: readonly Change[]
  readonly showMarks?: (marks: readonly Mark[]) => ReactNode
}

/** Half the width of a tick's label. */
const LABEL_PX = 16

/**
 * A chart whose legend shows the totals, or the values of the step that the user has chosen with
 * the pointer or the keyboard.
 */
export function Chart({ title, series, points, span, range, ...rules }: ChartProps): ReactNode {
  const [pointed, setPointed] = useState(-1)
  const area = useRef<HTMLDivElement>(null)
  const axis = { ...span, widthPx: useWidth(area) }
  const rates = useMemo(() => ratesOf(points, span), [points, span])
  const point = rates[pointed]
  const steps = rates.length
  const total = sentinelTotals(point ? points.filter(({ at }) => at === point.at) : points)
  const shown = { ...total, ...point, responseMs: total.responseMs }
  const when = point ? stepText(point.at, span.stepMs) : `In ${range}`
  const values = series.map((name) => amount(name, shown[name], point ? '/s' : ''))
  const peakOf = (name: Series): number => Math.max(0, ...rates.map((one) => one[name]))
  // The minimum top of the axis: two calls in a step, or 2 ms.
  const least = series.includes('responseMs') ? 2 : 2_000 / span.stepMs
  const top = axisTop(Math.max(...series.map(peakOf)), least)
  const peaks = series.map((name) => amount(name, peakOf(name))).join(', ')
  const ticks = ticksOf(axis).filter(({ place }) => (1 - place) * axis.widthPx > LABEL_PX)
  const marks = marksOf(rules.changes, axis)
  const upright = (places: readonly number[]): string =>
    places.map((place) => `M${place * steps} 0V${HEIGHT}`).join('')
  return (
    <figure className="chart">
      <Legend {...{ title, when, series, values }} />
      <div className="scale" aria-hidden>
        {[top, top / 2, 0].map((value) => (
          <small key={value}>{decimal(value)}</small>
        ))}
      </div>
      <div className="area" ref={area}>
        <input
          type="range"
          aria-label={`${title}, by time`}
          aria-valuetext={`${when}: ${values.join(', ')}`}
          max={steps - 1}
          value={point ? pointed : steps - 1}
          onChange={({ target }) => setPointed(Number(target.value))}
          onFocus={() => setPointed(steps - 1)}
          onBlur={() => setPointed(-1)}
        />
        <svg
          className="plot"
          role="img"
          aria-label={`${title}. The highest values: ${peaks}.`}
          viewBox={`0 0 ${steps} ${HEIGHT}`}
          preserveAspectRatio="none"
          onPointerMove={({ clientX, currentTarget }) => {
            const { left, width } = currentTarget.getBoundingClientRect()
            setPointed(Math.floor(((clientX - left) / width) * steps))
          }}
          onPointerLeave={() => setPointed(-1)}
        >
          <path d={[0, HEIGHT / 2, HEIGHT].map((y) => `M0 ${y}H${steps}`).join('')} />
          <path d={upright(ticks.map(({ place }) => place))} />
          {series.map((name) => (
            <path key={name} className={name} d={stepPath(rates, name, top)} />
          ))}
          <path className="changed" d={upright(marks.flatMap(({ place, end }) => [place, end]))} />
          {point && <path className="pointed" d={upright([(pointed + 0.5) / steps])} />}
        </svg>
      </div>
      <div className="times">
        {ticks.map(({ place, text }) => (
          <small key={place} style={{ left: `${100 * place}%` }} aria-hidden>
            {text}
          </small>
        ))}
        {rules.showMarks?.(marks)}
      </div>
    </figure>
  )
}

interface LegendProps extends Pick<ChartProps, 'title' | 'series'> {
  readonly when: string
  readonly values: readonly string[]
}

function Legend({ title, when, series, values }: LegendProps): ReactNode {
  return (
    <figcaption>
      <small>{title}</small>
      <span className="soft">{when}:</span>
      {series.map((name, at) => (
        <span key={name}>
          <svg viewBox="0 0 16 8" aria-hidden>
            <path className={name} d={name === 'passed' ? 'M0 8V1H16V8' : 'M0 4H16'} />
          </svg>
          {values[at]}
        </span>
      ))}
    </figcaption>
  )
}

function useWidth(element: RefObject<Element | null>): number {
  const [widthPx, setWidth] = useState(0)
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.contentRect.width ?? 0))
    if (element.current) observer.observe(element.current)
    return () => observer.disconnect()
  }, [])
  return widthPx
}

function amount(name: Series, value: number | undefined, unit = ''): string {
  if (value === undefined) return 'no completed call'
  return `${decimal(value)} ${name === 'responseMs' ? 'ms' : name + unit}`
}

function decimal(value: number): string {
  return value < 10 ? String(rounded(value)) : number(rounded(value))
}
