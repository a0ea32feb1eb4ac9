import { expect, test } from 'vitest'
import { withoutRepeats } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import type { Io } from '../context.ts'
import { lineLog } from './line-log.ts'

test('a summary of repetitions does not read like a new failure', async () => {
  const [lines, clock] = [[] as string[], new FakeClock()]
  const io = { err: (line: string) => void lines.push(line) } as Io
  const log = withoutRepeats(lineLog(io, { json: false }), clock)
  for (let count = 0; count < 3; count += 1) log.warn({ reason: 'No.' }, 'could not join')
  await clock.advance(60_000)
  expect(lines).toEqual(['Could not join: No.', 'Could not join (2 more in the last minute): No.'])
})
