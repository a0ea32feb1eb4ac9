import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Journal } from './journal.ts'

const step = fc.record({
  instance: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
  to: fc.constantFrom('1', '2', '3', 'deregistered', 'silent', 'returned'),
})

test('a deployment never claims more instances than run its version', () => {
  fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      const journal = new Journal({ keepMs: 1_000, maxBytes: 1_000_000 }, 0)
      const versions = new Map<string, string>()
      const known = new Set<string>()
      const silent = new Map<string, string | undefined>()
      for (const [atMs, { instance, to: given }] of steps.entries()) {
        const earlier = versions.get(instance)
        const to = given === 'returned' ? (silent.get(instance) ?? '1') : given
        const isReturn = given === 'returned' && silent.get(instance) !== undefined
        const isEnd = to === 'deregistered' || to === 'silent'
        if (isEnd ? earlier === undefined : earlier === to) continue
        if (isEnd) versions.delete(instance)
        else versions.set(instance, to)
        const counts = { total: versions.size, up: versions.size }
        const isFirst = !known.has(instance)
        const base = {
          kind: 'deployment',
          env: 'e',
          name: 'web',
          instance,
          isFirst,
          ...counts,
        } as const
        known.add(instance)
        silent.set(instance, to === 'silent' ? earlier : undefined)

        if (to === 'silent') journal.add({ ...base, kind: 'instance', action: to }, atMs)
        else if (isReturn) journal.add({ ...base, kind: 'instance', action: 'returned' }, atMs)
        else if (isEnd) journal.add({ ...base, action: to, version: earlier ?? '' }, atMs)
        else if (earlier === undefined)
          journal.add({ ...base, action: 'registered', version: to }, atMs)
        else
          journal.add({ ...base, action: 'deployed', version: to, earlierVersion: earlier }, atMs)

        for (const { action, at, version, count, left = 0 } of journal.records.values()) {
          if (action !== 'deployed' || at !== atMs) continue
          const running = [...versions.values()].filter((one) => one === version)
          expect(count - left).toBeLessThanOrEqual(running.length)
        }
      }
    }),
    { numRuns: rounds(50, 1_000) },
  )
})
