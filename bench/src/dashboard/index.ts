/**
 * The dashboard in Chromium with 5,000 services and 100,000 instances. The browser draws without a GPU,
 * on the same cores as the node.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { RollcallClient } from '@rollcall/client'
import { systemClock } from '@rollcall/runtime'
import type { Browser, Page } from 'playwright-core'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { fillNode } from '../instances/fill-node.ts'
import { serviceOf } from '../instances/workload.ts'
import type { Row, Scenario } from '../suite/scenario.ts'
import { cpuUse } from '../tools/cpu-time.ts'
import { startOurNode, type OurNode } from '../tools/our-node.ts'
import { measureInventory } from './inventory.ts'
import { medianOf, rowOf, WHEN_SHOWN } from './timing.ts'

const WORKLOAD = { prefix: 'bench', services: 5_000, ttlMs: 3_600_000 }
const VIEWERS = 200
const FRAMES = 600
const REST_MS = 15_000
const never = new AbortController().signal

/** In the page: scrolls by 1,800 px a second, and counts the frames that came late. */
const SCROLL = `(async () => {
  let [late, last] = [0, await new Promise(requestAnimationFrame)]
  for (let frame = 0; frame < ${FRAMES}; frame += 1) {
    scrollBy(0, 30)
    const now = await new Promise(requestAnimationFrame)
    if (now - last > 25) late += 1
    last = now
  }
  return late
})()`

export const dashboardScenarios: readonly Scenario[] = [
  { name: 'dashboard', about: '5,000 services with 100,000 instances', run: measure },
  { name: 'inventory', about: 'a table of 10,000 machines', run: measureInventory },
]

async function measure(): Promise<Row[]> {
  await using node = await startOurNode({ core: 'any' })
  await fillNode(node, WORKLOAD, 100_000)
  const rows = await measureTabs(node)
  const alone = await restingCpu(node)
  await using client = new RollcallClient({ servers: [node.url] })
  for (let viewer = 0; viewer < VIEWERS; viewer += 1) await view(client)
  return [
    ...rows,
    rowOf('CPU of the node at rest', alone, ' %'),
    rowOf(`the same with the streams of ${VIEWERS} dashboards`, await restingCpu(node), ' %'),
  ]
}

async function measureTabs(node: OurNode): Promise<Row[]> {
  await using browser = await launchChromium()
  const firstScreensMs: number[] = []
  while (firstScreensMs.length < 5) {
    await using fresh = await open(browser, node)
    firstScreensMs.push(await fresh.evaluate<number>('firstScreen'))
  }
  const tab = await open(browser, node)
  await tab.evaluate('firstScreen')
  const changesMs: number[] = []
  while (changesMs.length < 5) changesMs.push(await change(tab, `new-${changesMs.length}`))
  const rows = [
    medianOf('first screen with an empty cache', firstScreensMs),
    medianOf('from a registration to its square', changesMs),
    rowOf(
      `late frames of ${FRAMES} while scrolling through the services`,
      await tab.evaluate<number>(SCROLL),
      '',
    ),
    rowOf('private memory of the tab with its worker', await rendererMb(browser), ' MB'),
  ]
  const large = { ...WORKLOAD, prefix: 'large', services: 1 }
  await fillNode(node, large, 10_000)
  await tab.goto(`${node.url}/ui/#service?service=${serviceOf(large, 0)}`)
  await tab.waitForSelector('[aria-rowcount="10001"]')
  return [
    ...rows,
    rowOf('late frames in a service of 10,000 instances', await tab.evaluate<number>(SCROLL), ''),
  ]
}

async function open(browser: Browser, { url }: OurNode): Promise<Page> {
  const tab = await browser.newPage({ viewport: { width: 1_440, height: 900 } })
  await tab.addInitScript(`${WHEN_SHOWN}; window.firstScreen = whenShown('td .square')`)
  // The start of the processes of the browser is not part of the page.
  await systemClock.sleep(2_000, never)
  await tab.goto(`${url}/ui/`)
  return tab
}

async function change(tab: Page, id: string): Promise<number> {
  await systemClock.sleep(500, never)
  const request = {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ addresses: [], ttlMs: WORKLOAD.ttlMs }),
  }
  return tab.evaluate<number>(`(async (sinceMs) => {
    fetch('../registry/v1/services/a/instances/${id}', ${JSON.stringify(request)})
    return await whenShown('[title^="${id}"]') - sinceMs
  })(performance.now())`)
}

/** The largest renderer, which is that of the tab. */
async function rendererMb(browser: Browser): Promise<number> {
  const { processInfo } = await (
    await browser.newBrowserCDPSession()
  ).send('SystemInfo.getProcessInfo')
  const sizesKiB = processInfo
    .filter(({ type }) => type === 'renderer')
    .map(({ id }) =>
      Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${id}/status`, 'utf8'))?.[1]),
    )
  return (Math.max(...sizesKiB) * 1_024) / 1e6
}

/** Resolves when the stream has all services. It stays open until the client closes. */
function view(client: RollcallClient): Promise<void> {
  return new Promise((resolve, reject) => {
    const follow = async (): Promise<void> => {
      for await (const event of client.overview(new AbortController()))
        if (event.kind === 'services' && !event.data.more) resolve()
    }
    follow().catch(reject)
  })
}

/** Returns the quietest of three intervals, since the node writes its table to disk some time after a change. */
async function restingCpu({ pid }: OurNode): Promise<number> {
  const shares: number[] = []
  while (shares.length < 3) {
    const used = cpuUse(pid)
    await systemClock.sleep(REST_MS, never)
    shares.push(100 * used().process)
  }
  return Math.min(...shares)
}
