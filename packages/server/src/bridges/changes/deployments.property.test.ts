import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { eventsOfInstance } from './events.ts'
import { Journal } from './journal.ts'

const step = fc.record({
  id: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
  version: fc.constantFrom('1', '2', '3', '', undefined),
})

test('a deployment says how many instances have its version', () => {
  fc.assert(
    fc.property(fc.array(step, { size: 'medium' }), (steps) => {
      const it = setUpPlane()
      const journal = new Journal({ keepMs: 1_000, maxBytes: 1_000_000 }, 0)
      const versions = new Map<string, string>()
      it.plane.onTransition((transition) => {
        for (const event of eventsOfInstance(transition)) journal.add(event, it.clock.wallMs())
      })
      for (const { id, version } of steps) {
        it.run(1)
        if (version !== undefined) {
          it.register({ id }, { version })
          versions.set(id, version)
        } else if (versions.delete(id)) it.plane.cancel(it.ref({ id }))

        for (const record of journal.records.values()) {
          if (record.action !== 'deployed' || record.at !== it.clock.wallMs()) continue
          const running = [...versions.values()].filter((one) => one === record.version).length
          expect(record).toMatchObject({ running, total: versions.size })
        }
      }
    }),
    { numRuns: rounds(30, 500) },
  )
})
