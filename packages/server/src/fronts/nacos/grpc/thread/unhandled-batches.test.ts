import { expect, onTestFinished, test, vi } from 'vitest'
import type { Report } from './protocol.ts'
import { UnhandledBatches } from './unhandled-batches.ts'

const times = (count: number, report: Report) => Array.from({ length: count }, () => report)
const sockets = (count: number) => times(count, { kind: 'accepted', id: 1, address: undefined })
const OTHERS = times(100, { kind: 'roundDone' })

test.each([
  ['two batches', 0, [OTHERS, OTHERS]],
  ['three batches', 1, [OTHERS, OTHERS, OTHERS]],
  ['16 new sockets', 0, [sockets(16)]],
  ['17 new sockets', 1, [sockets(17)]],
  ['17 new sockets behind another batch', 2, [OTHERS, sockets(17)]],
])('after %s, the transport sleeps and is woken %i times', (_, sleeps, batches) => {
  const transport = new UnhandledBatches()
  const main = new UnhandledBatches(transport.memory)
  const unhandled = [...batches]
  // Both ends run on this thread, so the main end handles one batch in place of each sleep.
  const wait = vi.spyOn(Atomics, 'wait').mockImplementation(() => {
    const batch = unhandled.shift()
    if (!batch) throw new Error('The transport would sleep forever.')
    main.remove(batch)
    return 'ok'
  })
  const notify = vi.spyOn(Atomics, 'notify')
  onTestFinished(() => void vi.restoreAllMocks())

  for (const batch of batches) transport.add(batch)
  for (const batch of unhandled) main.remove(batch)

  expect(wait).toHaveBeenCalledTimes(sleeps)
  expect(notify).toHaveBeenCalledTimes(sleeps)
})
