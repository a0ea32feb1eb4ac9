/**
 * Renders the figures of the manual. A page has a pair of markers for each generated block, and the
 * text around them is written by hand.
 *
 * @module
 */

import { markdownTable } from '../tools/table.ts'
import { chartOf } from './chart.ts'
import { ETCD, MAIN_CALLS, REGISTRIES } from './peers.ts'
import { advantagesOver, ratioText, weakestText } from './ratios.ts'
import type { Results } from './results.ts'
import { machineIn, seriesOf, seriesText } from './series.ts'
import { TABLES } from './tables.ts'

const PAGES = [
  'README.md',
  'docs/operate/performance.md',
  'docs/operate/sizing.md',
  'docs/reference/costs.md',
]
const CHART = 'docs/images/performance.svg'
const BLOCK = /(<!-- figures: (\S+) -->).*?(?=<!-- end of figures -->)/gs

/** Returns the new content of each file with figures, by its path below the root. */
export function renderFigures(
  results: Results,
  read: (file: string) => string,
): Map<string, string> {
  const files = new Map(PAGES.map((page) => [page, withBlocks(read(page), results)]))
  const groups = [...REGISTRIES, ETCD].map((peer) => ({
    title: peer.title,
    advantages: advantagesOver(results, peer),
  }))
  return files.set(CHART, chartOf(groups))
}

function withBlocks(page: string, results: Results): string {
  return page.replaceAll(
    BLOCK,
    (_, marker: string, name: string) => `${marker}\n\n${blockOf(name, results)}\n\n`,
  )
}

function blockOf(name: string, results: Results): string {
  if (name === 'machine') return machineIn(results)
  if (name === 'ratios') return ratioTable(results)
  const table = TABLES[name]
  if (!table)
    throw new Error(`A page asks for the figures "${name}", which tables.ts does not have.`)
  const rows = table.rows.map(([label, ...cells]) => [
    label,
    ...cells.map((cell) => seriesText(seriesOf(results, cell))),
  ])
  return markdownTable(table.head, rows)
}

function ratioTable(results: Results): string {
  const rows = REGISTRIES.map((peer) => {
    const advantages = advantagesOver(results, peer)
    const main = MAIN_CALLS.flatMap((call) => advantages.filter(({ label }) => label === call))
    return [peer.title, ...main.map(({ median }) => ratioText(median)), weakestText(advantages)]
  })
  return markdownTable(['compared with', ...MAIN_CALLS, "Rollcall's weakest result"], rows)
}
