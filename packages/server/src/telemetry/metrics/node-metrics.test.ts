import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { register as globalRegistry } from 'prom-client'
import { expect, test } from 'vitest'
import { createHandles } from './all-metrics.ts'
import type { MetricDefinition } from './kinds.ts'
import { createMetrics } from './node-metrics.ts'

const DEFINITIONS: MetricDefinition[] = []
createHandles((definition) => DEFINITIONS.push(definition))

/** The samples of a scrape, by name with labels. */
async function scrape(metrics: Pick<ReturnType<typeof createMetrics>, 'text'>) {
  const lines = (await metrics.text()).split('\n').filter((line) => /^[a-z]/.test(line))
  const samples = lines.map((line) => {
    const at = line.lastIndexOf(' ')
    return [line.slice(0, at), Number(line.slice(at + 1))] as const
  })
  return Object.fromEntries(samples)
}

function block(ms: number): undefined {
  const untilMs = systemClock.monotonicMs() + ms
  while (systemClock.monotonicMs() < untilMs);
}

test('shows exactly the defined metrics, with help and type', async () => {
  const text = await createMetrics({ ofProcess: false }).text()
  for (const { name, help } of DEFINITIONS) expect(text).toContain(`# HELP ${name} ${help}\n`)
  const shown = [...text.matchAll(/^# TYPE (\S+)/gm)].map((match) => match[1])
  expect(shown.sort()).toEqual(DEFINITIONS.map(({ name }) => name).sort())
})

test('follows the naming rules of Prometheus: counters end in total, units are base units', () => {
  for (const { name, type } of DEFINITIONS) {
    if (type === 'counter') expect(name).toMatch(/^rollcall_[a-z_]+_total$/)
    else expect(name).not.toMatch(/_total$|_ms$/)
  }
})

test('starts every counter at zero, also for each label', async () => {
  const samples = await scrape(createMetrics({ ofProcess: false }))
  expect(samples).toMatchObject({
    rollcall_instances: 0,
    rollcall_evictions_total: 0,
    'rollcall_registrations_total{outcome="superseded"}': 0,
    'rollcall_warm_start_writes_total{outcome="failed"}': 0,
  })
})

test('reads the value of a gauge at each scrape', async () => {
  const metrics = createMetrics({ ofProcess: false })
  let size = 3
  metrics.watchers.set(9)
  metrics.instances.collect(() => size)
  expect(await scrape(metrics)).toMatchObject({ rollcall_instances: 3, rollcall_watchers: 9 })
  size = 4
  expect(await scrape(metrics)).toMatchObject({ rollcall_instances: 4 })
})

test('fails a scrape if a gauge fails, instead of showing an old value', async () => {
  const metrics = createMetrics({ ofProcess: false })
  metrics.instances.collect(() => {
    throw new Error('a bug')
  })
  await expect(metrics.text()).rejects.toThrow('a bug')
})

test('adds to a counter, and to one value of a label', async () => {
  const metrics = createMetrics({ ofProcess: false })
  metrics.registrations.created.inc()
  metrics.registrations.created.inc()
  metrics.renewals.missing.inc(40)
  metrics.cancels.inc()
  metrics.stallSeconds.inc(1.5)
  expect(await scrape(metrics)).toMatchObject({
    'rollcall_registrations_total{outcome="created"}': 2,
    'rollcall_registrations_total{outcome="changed"}': 0,
    'rollcall_renewals_total{outcome="missing"}': 40,
    rollcall_cancels_total: 1,
    rollcall_stall_seconds_total: 1.5,
  })
})

test('shows each label of a gauge once', async () => {
  const metrics = createMetrics({ ofProcess: false })
  metrics.peerOutbox.collect(() => [1, 2].map((records) => ['n2', records]))
  expect((await metrics.text()).match(/^rollcall_peer_outbox_records.*/gm)).toEqual([
    'rollcall_peer_outbox_records{peer="n2"} 2',
  ])
})

test('counts an observation in each bucket that it does not exceed', async () => {
  const metrics = createMetrics({ ofProcess: false })
  for (const commits of [2, 3, 5_000]) metrics.commitGroup.observe(commits)
  const name = 'rollcall_catalog_group_commits'
  expect(await scrape(metrics)).toMatchObject({
    [`${name}_bucket{le="1"}`]: 0,
    [`${name}_bucket{le="2"}`]: 1,
    [`${name}_bucket{le="1024"}`]: 2,
    [`${name}_bucket{le="+Inf"}`]: 3,
    [`${name}_sum`]: 5_005,
    [`${name}_count`]: 3,
  })
})

test('counts and times requests by method, route and status', async () => {
  const { http, text } = createMetrics({ ofProcess: false })
  http.observe({ method: 'GET', route: '/services', status: 200, durationMs: 30 })
  http.observe({ method: 'GET', route: '/services', status: 304, durationMs: undefined })
  http.observe({ method: 'PROPFIND', route: undefined, status: 404, durationMs: 1 })
  const samples = await scrape({ text })
  const duration = 'rollcall_http_request_duration_seconds'
  expect(samples).toMatchObject({
    'rollcall_http_requests_total{method="GET",route="/services",status="200"}': 1,
    'rollcall_http_requests_total{method="GET",route="/services",status="304"}': 1,
    'rollcall_http_requests_total{method="other",route="unmatched",status="404"}': 1,
    [`${duration}_count{method="GET",route="/services"}`]: 1,
    [`${duration}_sum{method="GET",route="/services"}`]: 0.03,
    [`${duration}_bucket{le="0.025",method="GET",route="/services"}`]: 0,
    [`${duration}_bucket{le="0.05",method="GET",route="/services"}`]: 1,
  })
})

test('separates the metrics of two nodes, and does not use the global registry', async () => {
  const [one, other] = [createMetrics({ ofProcess: false }), createMetrics({ ofProcess: false })]
  one.cancels.inc()
  expect(await scrape(other)).toMatchObject({ rollcall_cancels_total: 0 })
  expect(globalRegistry.getMetricsAsArray()).toEqual([])
})

test('includes metrics of the process, unless `ofProcess` is false', async () => {
  const metrics = createMetrics()
  const samples = await scrape(metrics)
  expect(samples['process_resident_memory_bytes']).toBeGreaterThan(0)
  expect(samples['process_cpu_seconds_total']).toBeGreaterThan(0)
  metrics.close()
  expect(await metrics.text()).toBe('\n')

  const without = await scrape(createMetrics({ ofProcess: false }))
  expect(Object.keys(without).filter((name) => !name.startsWith('rollcall_'))).toEqual([])
})

test('measures how late the event loop is', async () => {
  const metrics = createMetrics()
  let isBlockTurn = false
  const late = await until(
    'a blocked loop shows',
    async () => {
      // The delay is recorded when the loop runs again, so the test alternates blocking and reading.
      isBlockTurn = !isBlockTurn
      if (isBlockTurn) return block(60)
      const { rollcall_event_loop_delay_seconds: seconds = 0 } = await scrape(metrics)
      return seconds > 0.03 ? seconds : undefined
    },
    { withinMs: 4_000 },
  )
  expect(late).toBeLessThan(10)
  metrics.close()
})

test('returns the content type of the text', () => {
  expect(createMetrics({ ofProcess: false }).contentType).toMatch(/^text\/plain; version=0\.0\.4/)
})
