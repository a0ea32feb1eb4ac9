import { CHECKS } from '@rollcall/protocol'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { createMetrics } from '../telemetry/index.ts'
import { recordingLog } from '../testing/observers/recording-log.ts'
import type { Probe } from './checks/findings.ts'
import { gaugeRisks, SCRAPE_WAIT_MS } from './risk-gauges.ts'

function setUp(...probes: Probe[]) {
  const clock = new FakeClock()
  const { log, lines } = recordingLog()
  const metrics = createMetrics({ ofProcess: false })
  gaugeRisks(probes, { metrics, clock, log })
  const scrape = async () => {
    const series = (await metrics.text()).matchAll(/^rollcall_risks\{check="(\w+)"\} (\d+)$/gm)
    return Object.fromEntries(Array.from(series, ([, check = '', count]) => [check, Number(count)]))
  }
  return { clock, lines, scrape }
}

test('has a series for each check, with the risks of all probes', async () => {
  const { scrape } = setUp(
    () => Promise.resolve({ access: ['a'], disk: [] }),
    () => Promise.resolve({ access: ['b'] }),
  )
  const none = Object.fromEntries(CHECKS.map((check) => [check, 0]))
  expect(await scrape()).toEqual({ ...none, access: 2 })
})

test('a probe that hangs or throws hides no other risk, and delays one scrape', async () => {
  const { scrape, clock, lines } = setUp(
    () => new Promise(() => {}),
    () => Promise.reject(new Error('a bug')),
    () => Promise.resolve({ audit: ['a'] }),
  )
  const first = scrape()
  await clock.advance(SCRAPE_WAIT_MS)
  expect(await first).toMatchObject({ audit: 1 })
  expect(lines).toEqual([expect.stringContaining('failed to check for risks')])
  expect(await scrape()).toMatchObject({ audit: 1 })
})

test('a slow probe rests, however often the node is scraped', async () => {
  const found: string[] = []
  const { scrape, clock } = setUp(() => {
    clock.stall(100)
    found.push('a')
    return Promise.resolve({ sessions: [...found] })
  })
  await scrape()
  await clock.advance(4_999)
  expect(await scrape()).toMatchObject({ sessions: 1 })
  await clock.advance(1)
  expect(await scrape()).toMatchObject({ sessions: 2 })
})
