/**
 * Chromium, and a real node with the data of the demo.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { afterAll } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { fillSample } from '../demo/sample.ts'
import { runSentinelSample } from '../demo/sentinel.ts'
import { startServer } from './spawn-server.ts'
import { openTab } from './tab.ts'

export const POLL = { timeout: 8_000 }

/** Call it at the top level of a test file. Everything stops after the last test of that file. */
export async function startSampleDashboard() {
  const [server, browser] = await Promise.all([startServer(), launchChromium()])
  const context = await browser.newContext()
  const client = new RollcallClient({ servers: [server.url] })
  await fillSample(client)
  const sentinel = await runSentinelSample(client, server.url)
  const { id: lease } = await client.leases.grant({ ttlMs: 3_600_000, name: 'holder' })
  await client.locks.acquire('reindex', { owner: 'job-1', lease })
  afterAll(async () => {
    for (const part of [sentinel, client, browser, server]) await part[Symbol.asyncDispose]()
  })

  const open = (page = '') => openTab(context, `${server.url}/ui/#${page}`)
  const valueOf = async (key: string) => new TextDecoder().decode((await client.kv.get(key))?.value)
  return { server, context, client, sentinel, lease, open, valueOf }
}
