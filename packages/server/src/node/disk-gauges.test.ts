import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createMetrics } from '../telemetry/index.ts'
import { gaugeDisk } from './disk-gauges.ts'

async function scrape(folder: string) {
  const metrics = createMetrics({ ofProcess: false })
  gaugeDisk(metrics, folder)
  const text = await metrics.text()
  const read = (name: string) =>
    Number(new RegExp(`^rollcall_disk_${name}_bytes (.+)$`, 'm').exec(text)?.[1])
  return { free: read('free'), size: read('size') }
}

test('a scrape shows the size of the disk and its free space', async () => {
  const { free, size } = await scrape(import.meta.dirname)
  expect(free).toBeGreaterThan(0)
  expect(size).toBeGreaterThan(free)
})

test('a folder that cannot be read has no free space, and does not fail the scrape', async () => {
  expect(await scrape(join(import.meta.dirname, 'missing'))).toEqual({ free: 0, size: 0 })
})
