import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { runEngineContract } from '../../testing/engine-contract/engine-contract.ts'
import { createMemoryEngine } from './index.ts'

runEngineContract({
  name: 'memory',
  keeps: false,
  leasesRest: true,
  lateMs: 0,
  storage: async () => {
    const clock = new FakeClock()
    return await Promise.resolve({
      open: async (startRevision = 0) =>
        await Promise.resolve(
          createMemoryEngine({ clock, random: seededRandom(1), log: silentLog, startRevision }),
        ),
      elapse: (ms: number) => clock.advance(ms),
    })
  },
})
