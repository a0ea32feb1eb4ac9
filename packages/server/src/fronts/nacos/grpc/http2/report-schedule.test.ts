import { setImmediate as nextTurn } from 'node:timers/promises'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { BATCH_MAX_ITEMS } from '../thread/batches.ts'
import { ReportSchedule, STREAK_MAX_ACCEPTS, STREAK_MAX_MS } from './report-schedule.ts'

/** Two rounds have ended. */
function setUp() {
  const clock = new FakeClock()
  const posted: { accepts: number; rounds: number }[] = []
  const schedule = new ReportSchedule((reports) => {
    const count = (kind: string) => reports.filter((report) => report.kind === kind).length
    posted.push({ accepts: count('accepted'), rounds: count('roundDone') })
  }, clock)
  schedule.roundEnded()
  schedule.roundEnded()
  const accept = async (turns: number, turnMs = 0) => {
    for (let id = 0; id < turns; id += 1) {
      schedule.accepted()
      schedule.reports.add({ kind: 'accepted', id, address: undefined })
      clock.stall(turnMs)
      await nextTurn()
    }
  }
  return { schedule, posted, accept }
}

test('confirms all rounds at the end of a turn without a new connection', async () => {
  const { posted } = setUp()
  await nextTurn()
  expect(posted).toEqual([{ accepts: 0, rounds: 2 }])
})

test('confirms no round while it accepts connections, not even in a full batch', async () => {
  const { schedule, posted, accept } = setUp()
  for (let id = 0; id < BATCH_MAX_ITEMS; id += 1) schedule.reports.add({ kind: 'closed', id })
  await accept(3)
  expect(posted).toEqual([{ accepts: 0, rounds: 0 }])
  await nextTurn()
  expect(posted[1]).toEqual({ accepts: 3, rounds: 2 })
})

test.for([
  [0, STREAK_MAX_ACCEPTS],
  [STREAK_MAX_MS / 2, 2],
] as const)(
  'with turns of %i ms, confirms one round for %i connections',
  async ([turnMs, accepts]) => {
    const { posted, accept } = setUp()
    await accept(3 * accepts, turnMs)
    expect(posted).toEqual([1, 1, 0].map((rounds) => ({ accepts, rounds })))
  },
)

test('confirms the other round if the last connection has ended a long streak', async () => {
  const { posted, accept } = setUp()
  await accept(STREAK_MAX_ACCEPTS)
  await nextTurn()
  expect(posted.map(({ rounds }) => rounds)).toEqual([1, 1])
})
