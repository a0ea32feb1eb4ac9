/**
 * The table of 10,000 machines, in a registry with 100,000 instances.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import type { ResourceOperation } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { Page } from 'playwright-core'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { fillNode } from '../instances/fill-node.ts'
import type { Row } from '../suite/scenario.ts'
import { startOurNode } from '../tools/our-node.ts'
import { medianOf, rowOf, WHEN_SHOWN } from './timing.ts'

const MACHINES = 10_000
const RACKS = 250
const LEAVES = 20
/** Each filter with the number of its rows, which differs from that of the filter before it. */
const FILTERS = [
  ['rack=r7', 40],
  ['北京', 5_000],
  ['host-9999', 1],
  ['rack!=r7 linux', 9_960],
  ['', MACHINES],
] as const

export async function measureInventory(): Promise<Row[]> {
  await using node = await startOurNode({ core: 'any' })
  await using client = new RollcallClient({ servers: [node.url] })
  await fillNode(node, { prefix: 'bench', services: 5_000, ttlMs: 3_600_000 }, 100_000)
  for (let leaf = 0; leaf < LEAVES; leaf += 1) {
    await client.namespaces.create('', { name: `team-${leaf}`, kind: 'leaf' })
    const numbers = Array.from({ length: MACHINES / LEAVES }, (_, at) => at * LEAVES + leaf)
    await client.resources.batch('machine', numbers.map(additionOf))
  }
  const countsMs: number[] = []
  while (countsMs.length < 3) countsMs.push(await timeOf(() => client.machines.counts()))
  await using browser = await launchChromium()
  const tab = await browser.newPage({ viewport: { width: 1_440, height: 900 } })
  await tab.addInitScript(WHEN_SHOWN)
  const openMs = await timeOf(async () => {
    await tab.goto(`${node.url}/ui/#namespaces?type=machine`)
    await tab.waitForSelector(withRows(MACHINES))
  })
  await tab.waitForSelector('text=2 of 2 up')
  const sortsMs: number[] = []
  for (const title of ['ip', 'serial', 'rack', 'Instances', 'hostname'])
    sortsMs.push(await sortBy(tab, title))
  const filtersMs: number[] = []
  for (const [typed, rows] of FILTERS) filtersMs.push(await filterBy(tab, typed, rows))
  return [
    rowOf('open the table with an empty cache', openMs, ' ms'),
    medianOf('sort', sortsMs),
    medianOf('filter', filtersMs),
    rowOf('slowest sort or filter', Math.max(...sortsMs, ...filtersMs), ' ms'),
    rowOf('find a rack, move it and set its owner', await timeOf(() => moveRack(tab)), ' ms'),
    medianOf('count the instances of all machines', countsMs),
  ]
}

function additionOf(n: number): ResourceOperation {
  const shuffled = (n * 7_919) % MACHINES
  const properties = {
    hostname: `host-${n}`,
    ip: `10.0.${Math.floor(shuffled / 250)}.${shuffled % 250}`,
    rack: `r${n % RACKS}`,
    serial: `SN${((n * 2_654_435_761) % 2 ** 32).toString(36)}`,
    site: n % 2 === 0 ? '北京' : '上海',
    os: 'linux',
  }
  return { add: { ns: `team-${n % LEAVES}`, properties } }
}

function withRows(count: number): string {
  return `[aria-rowcount="${count + 1}"]`
}

function sortBy(tab: Page, title: string): Promise<number> {
  return tab.evaluate<number>(`(async (sinceMs) => {
    const heading = [...document.querySelectorAll('th')].find((one) => one.textContent === '${title}')
    heading.firstChild.click()
    await new Promise(requestAnimationFrame)
    return await whenShown('th[aria-sort]:nth-child(' + (heading.cellIndex + 1) + ')') - sinceMs
  })(performance.now())`)
}

function filterBy(tab: Page, typed: string, rows: number): Promise<number> {
  return tab.evaluate<number>(`(async (sinceMs) => {
    const field = document.querySelector('[type=search]')
    field.value = '${typed}'
    field.dispatchEvent(new Event('input', { bubbles: true }))
    return await whenShown('${withRows(rows)}') - sinceMs
  })(performance.now())`)
}

async function moveRack(tab: Page): Promise<void> {
  const press = (name: string): Promise<void> =>
    tab.getByRole('button', { name, exact: true }).last().click()
  await tab.getByLabel('Filter or search').fill('rack=r7')
  await tab.getByLabel('Select all').check()
  await press('Move')
  await tab.getByRole('radio', { name: 'team-0' }).check()
  await tab.waitForSelector('text=40 to move')
  await press('Move')
  await tab.waitForSelector('text=Moved 40 resources')
  await press('Set a property')
  await tab.getByLabel('Property', { exact: true }).fill('owner')
  await tab.getByLabel('Value').fill('ann')
  await tab.waitForSelector('text=40 to change')
  await press('Set a property')
  await tab.waitForSelector('text=Set owner on 40 resources')
}

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const sinceMs = systemClock.monotonicMs()
  await work()
  return systemClock.monotonicMs() - sinceMs
}
