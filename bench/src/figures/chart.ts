/**
 * Draws the comparisons with all peers as an SVG chart with a logarithmic axis.
 *
 * @module
 */

import type { Advantage } from './ratios.ts'

export interface ChartGroup {
  readonly title: string
  readonly advantages: readonly Advantage[]
}

const WIDTH = 820
const MARGIN = 16
const PLOT = { left: 320, right: 790, top: 52 } as const
const LINE_HEIGHT = 20
const FACTORS = [3, 10, 30, 100]
const COLOURS = { better: '#2563eb', worse: '#c2410c', grid: '#e5e7eb', text: '#111827' } as const

/** Returns the horizontal position of a ratio. */
type Scale = (ratio: number) => number

export function chartOf(groups: readonly ChartGroup[]): string {
  const scale = scaleFor(groups.flatMap(({ advantages }) => advantages))
  const lines = groups.flatMap(({ title, advantages }) => [
    `<text x="${MARGIN}" y="4" font-weight="bold">${title}</text>`,
    ...advantages.map((advantage) => bar(advantage, scale)),
  ])
  const bottom = PLOT.top + lines.length * LINE_HEIGHT
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + MARGIN}" font-family="sans-serif" font-size="12" fill="${COLOURS.text}">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...axis(scale, bottom),
    ...lines.map(
      (line, at) =>
        `<g transform="translate(0 ${PLOT.top + (at + 0.5) * LINE_HEIGHT})">${line}</g>`,
    ),
    '</svg>\n',
  ].join('\n')
}

/** The axis covers all ranges, and at least a factor of 10 on each side. */
function scaleFor(advantages: readonly Advantage[]): Scale {
  const least = Math.min(0.1, ...advantages.map(({ min }) => min))
  const most = Math.max(10, ...advantages.map(({ max }) => max))
  return (ratio) => {
    const share = Math.log(ratio / least) / Math.log(most / least)
    return Math.round(PLOT.left + share * (PLOT.right - PLOT.left))
  }
}

function axis(scale: Scale, bottom: number): string[] {
  const tick = (x: number, label: string, colour: string): string =>
    `<path d="M${x} ${PLOT.top}V${bottom}" stroke="${colour}"/><text x="${x}" y="${PLOT.top - 6}" text-anchor="middle">${label}</text>`
  return [
    `<text x="${scale(1) - MARGIN}" y="22" text-anchor="end" fill="${COLOURS.worse}">← Rollcall is worse</text>`,
    `<text x="${scale(1) + MARGIN}" y="22" fill="${COLOURS.better}">Rollcall is better →</text>`,
    tick(scale(1), 'equal', COLOURS.text),
    ...FACTORS.flatMap((factor) =>
      [scale(1 / factor), scale(factor)]
        .filter((x) => x >= PLOT.left && x <= PLOT.right)
        .map((x) => tick(x, `${factor}×`, COLOURS.grid)),
    ),
  ]
}

function bar({ label, median, min, max }: Advantage, scale: Scale): string {
  const colour = median >= 1 ? COLOURS.better : COLOURS.worse
  return [
    `<text x="${2 * MARGIN}" y="4">${label}</text>`,
    `<path d="M${scale(1)} 0H${scale(median)}" stroke="${colour}" stroke-width="12" opacity="0.55"/>`,
    `<path d="M${scale(min)} 0H${scale(max)}" stroke="${COLOURS.text}" stroke-width="1.5"/>`,
  ].join('')
}
