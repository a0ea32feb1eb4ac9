/**
 * The calls and the response time of one resource, second by second.
 *
 * @module
 */

import type { SentinelPoint } from '@rollcall/protocol'
import { useState, type ReactNode } from 'react'
import { axisTop, HEIGHT, stepPath, totalOf, type Series } from '../model/chart.ts'
import { number } from './text.tsx'

interface ChartProps {
  readonly title: string
  readonly series: readonly Series[]
  /** One for each second. */
  readonly points: readonly SentinelPoint[]
}

/** The legend has the values of the whole time, or of the second under the pointer. */
export function Chart({ title, series, points }: ChartProps): ReactNode {
  const [pointed, setPointed] = useState(-1)
  const point = points[pointed]
  const shown = point ?? totalOf(points)
  const peakOf = (name: Series): number => Math.max(0, ...points.map((one) => one[name]))
  const top = axisTop(Math.max(...series.map(peakOf)))
  const peaks = series.map((name) => amount(name, peakOf(name))).join(', ')
  return (
    <figure className="chart">
      <figcaption>
        <small>{title}</small>
        <span className="soft">{point ? clockTime(point.at) : 'In 5 min'}:</span>
        {series.map((name) => (
          <span key={name} className={name}>
            <svg viewBox="0 0 16 8" aria-hidden>
              <path d={name === 'passed' ? 'M0 8V1H16V8' : 'M0 4H16'} />
            </svg>
            {amount(name, shown[name])}
          </span>
        ))}
      </figcaption>
      <div className="scale" aria-hidden>
        {[top, top / 2, 0].map((value) => (
          <small key={value}>{number(value)}</small>
        ))}
      </div>
      <svg
        className="plot"
        role="img"
        aria-label={`${title}. The highest values: ${peaks}.`}
        viewBox={`0 0 ${points.length} ${HEIGHT}`}
        preserveAspectRatio="none"
        onPointerMove={({ clientX, currentTarget }) => {
          const { left, width } = currentTarget.getBoundingClientRect()
          setPointed(Math.floor(((clientX - left) / width) * points.length))
        }}
        onPointerLeave={() => setPointed(-1)}
      >
        <path d={[0, HEIGHT / 2, HEIGHT].map((y) => `M0 ${y}H${points.length}`).join('')} />
        {series.map((name) => {
          const values = points.map((one) => one[name])
          return <path key={name} className={name} d={stepPath(values, top)} />
        })}
        {point && <path className="pointed" d={`M${pointed + 0.5} 0V${HEIGHT}`} />}
      </svg>
      <div className="times" aria-hidden>
        {[points[0], points.at(-1)].map((one, at) => (
          <small key={at}>{one && clockTime(one.at)}</small>
        ))}
      </div>
    </figure>
  )
}

function amount(name: Series, value: number): string {
  if (name !== 'responseMs') return `${number(value)} ${name}`
  return `${value < 10 ? Number(value.toFixed(1)) : number(Math.round(value))} ms`
}

function clockTime(at: number): string {
  return new Date(at).toTimeString().slice(0, 8)
}
