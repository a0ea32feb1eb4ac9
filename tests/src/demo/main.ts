/**
 * `npm run demo`: two zones with sample data in temporary folders, until Ctrl-C.
 * With `-- --screenshots`, it writes the pictures of the manual and ends.
 *
 * @module
 */

import { RollcallClient } from '@rollcall/client'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { stopRequests } from '../../../scripts/processes/child.mjs'
import { startServer } from '../support/spawn-server.ts'
import { consumeSample } from './consumers.ts'
import { prepareIncident } from './incident.ts'
import { fillSample, registerAgents, workOnSample } from './sample.ts'
import { keepSentinelSample, runSentinelSample } from './sentinel.ts'

const done = new AbortController()
stopRequests().addEventListener('abort', () => done.abort())
await using metrics = await temporaryFolder()
const keeping = keepSentinelSample(metrics.path, done.signal)
await using east = await startServer({
  args: ['--id', 'n1', '--zone', 'east', '--sentinel-store', metrics.path],
})
await using west = await startServer({
  args: ['--id', 'n2', '--zone', 'west', '--peers', east.http],
})
await using client = new RollcallClient({ servers: [east.url] })
await using ofWest = new RollcallClient({ servers: [west.url] })
await fillSample(client)
await registerAgents(client)
const causeIncident = await prepareIncident(client, east.url)
await using _sentinel = await runSentinelSample(client, east.url)
for (const at of [1, 2, 3, 4]) {
  await ofWest.register(
    { service: 'orders', id: `w-${at}` },
    { addresses: [`http://10.9.2.${at}:8080`], version: '5.1.0', ttlMs: 86_400_000 },
  )
}
await consumeSample(east.url, done.signal)
await causeIncident()
const working = workOnSample(client, done.signal)
process.stdout.write(
  `dashboard: ${east.url}/ui/\nThe service ledger is down; the page Changes shows why.\nCtrl-C stops the demo and deletes its data.\n`,
)
if (process.argv.includes('--screenshots')) {
  const { takeScreenshots } = await import('./screenshots.ts')
  await takeScreenshots(east.url).finally(() => done.abort())
}
await Promise.all([working, keeping])
