/**
 * Driver: many instances that register and are then renewed in bulk. One of them changes every second,
 * so that the node always has something to write to disk.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { pathOf, registrationOf } from '../../instances/workload.ts'
import { Connection, mustSucceed } from '../connections/connection.ts'
import { command, input, listen, report } from '../conversation.ts'
import { fill, type Filling } from './filling.ts'
import { Renewals, type Renewing } from './renewing.ts'

const CHANGE_EVERY_MS = 1_000

const crowd = input() as Filling & Renewing
const stopping = new AbortController()
const renewals = new Renewals(crowd)

listen()
const renewing = renewals.run(stopping.signal)
const seconds = await fill(crowd, (confirmed) => {
  renewals.cover(confirmed)
})
report('filled', { seconds })
await command('measure')
renewals.report()
const changing = changeNowAndThen()
await command('stop')
report('renewals', renewals.report())
stopping.abort()
await Promise.all([renewing, changing])
process.exit(0)

async function changeNowAndThen(): Promise<void> {
  const connection = new Connection(crowd.url)
  for (let n = 0; await systemClock.sleep(CHANGE_EVERY_MS, stopping.signal); n += 1) {
    const body = registrationOf(crowd.workload, n).replace('"1.4.2"', '"1.4.3"')
    await mustSucceed(connection, 'PUT', pathOf(crowd.workload, n), body)
  }
  connection.close()
}
