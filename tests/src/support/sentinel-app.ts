/**
 * Stands in for `java -Dcsp.sentinel.dashboard.server=… -jar shop.jar`, and takes the same arguments.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { SentinelStandIn } from '@rollcall/runtime/testing'
import { call } from './http.ts'

const HEARTBEAT_EVERY_MS = 2_000

const machine = await SentinelStandIn.open()
const path = machine.heartbeat(property('project.name') ?? 'Main')
const url = `http://${property('csp.sentinel.dashboard.server')}${path}`
const { signal } = new AbortController()
do {
  const [answer] = await Promise.allSettled([call(url)])
  if (answer.status === 'fulfilled') process.stdout.write(`heartbeat: ${answer.value.status}\n`)
} while (await systemClock.sleep(HEARTBEAT_EVERY_MS, signal))

function property(name: string): string | undefined {
  return process.argv.find((word) => word.startsWith(`-D${name}=`))?.split('=')[1]
}
