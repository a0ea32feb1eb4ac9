import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { openRegistry, type Registry } from '../../testing/registry.ts'
import { STANDARD_COLLECTS } from './lodastack-content.ts'

const INIT = ['lodastack', 'init']

async function collectsOf(r: Registry, ns: string): Promise<readonly Record<string, string>[]> {
  const answer = await r.t.app.inject(`/api/v1/agent/resource?ns=${ns}&type=collect`)
  return answer.json<{ data: Record<string, string>[] }>().data
}

test('gives every agent something to measure, and keeps what exists', async () => {
  await using r = await openRegistry({ fronts: ['lodastack'] })
  for (const line of [
    'ns create shop --kind inner',
    'ns create shop/bare',
    'ns create shop/own',
    'resource add collect name=PROC.db measurement_type=PROC --ns shop/own',
    'resource add collect name=cpu.idle measurement_type=CPU interval=60 --ns pool',
  ]) {
    await r.run(line.split(' '))
  }
  const all = STANDARD_COLLECTS.length
  expect((await r.run(INIT)).out).toEqual([
    `Created 13 namespaces, and added ${4 * all - 1} collects to existing ones.`,
    expect.stringContaining('--root-name loda'),
  ])
  await r.run(['ns', 'create', 'shop/later'])
  for (const ns of [
    'pool',
    'bare.shop',
    'later.shop',
    'common.db.monitor',
    'kapacitor.alarm.monitor',
  ]) {
    expect(await collectsOf(r, `${ns}.root`)).toHaveLength(all)
  }
  expect(await collectsOf(r, 'own.shop.root')).toMatchObject([{ name: 'PROC.db' }])
  expect(await collectsOf(r, 'pool.root')).toContainEqual(
    expect.objectContaining({ name: 'cpu.idle', interval: '60' }),
  )
  const again = await r.run([...INIT, '--json'])
  expect(JSON.parse(again.text)).toMatchObject({ namespaces: [], collects: 0 })
})

test('writes nothing if monitor is a leaf', async () => {
  await using r = await openRegistry({ fronts: ['lodastack'] })
  await r.run(['ns', 'create', 'monitor'])
  const { code, err } = await r.run(INIT)
  expect([code, err.join()]).toEqual([1, expect.stringContaining('"monitor" is a leaf')])
  expect(await collectsOf(r, 'root')).toEqual([])
})

test('each alarm of the manual uses a standard collect', () => {
  const url = new URL('../../../../../docs/reference/lodastack-alarms.json', import.meta.url)
  const { resourcelist } = JSON.parse(readFileSync(url, 'utf8')) as {
    resourcelist: { measurement: string }[]
  }
  const collected = new Set(STANDARD_COLLECTS.map(({ name }) => name))
  expect(resourcelist.filter(({ measurement }) => !collected.has(measurement))).toEqual([])
})
