import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { createMetrics } from './node-metrics.ts'
import { renderMetricsReference } from './reference.ts'
import { SERVICE_METRICS } from './services.ts'

const committed = new URL('../../../../../docs/reference/metrics.md', import.meta.url)

test('docs/reference/metrics.md matches the definitions (if not: run `npm run docs`)', () => {
  expect(readFileSync(committed, 'utf8')).toBe(renderMetricsReference())
})

test('the reference lists exactly the metrics that a node shows', async () => {
  const text = await createMetrics({ ofProcess: false }).text()
  const shown = [...text.matchAll(/^# TYPE (\S+)/gm)].map((match) => match[1])
  const documented = [...renderMetricsReference().matchAll(/^\| `(\S+)`/gm)].map(
    (match) => match[1],
  )
  const ofServices = Object.values(SERVICE_METRICS).map(({ name }) => name)
  expect(documented.sort()).toEqual([...shown, ...ofServices].sort())
})
