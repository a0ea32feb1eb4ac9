import { expect, test } from 'vitest'
import { LAST_RELEASE } from '../../../scripts/programs/releases.ts'
import {
  DECLARED_CALLS,
  OPEN_ROUTES,
  OTHER_CALLS,
} from '../../../packages/server/src/testing/routes/every-route.ts'
import { CHECKOUT, compare } from './compare.ts'
import { BASELINE } from './intended.ts'
import { describeVerdict } from './judge/report.ts'

/** The first run also builds the release. */
const TIMEOUT_MS = 30 * 60_000

test('the list of intended differences belongs to the last release', () => {
  expect(BASELINE).toBe(LAST_RELEASE)
})

test(
  'the checkout answers every route as the last release does, except for the intended differences',
  async () => {
    const comparison = await compare({ old: LAST_RELEASE, new: CHECKOUT, note: () => {} })

    expect(describeVerdict(comparison).join('\n\n')).toBe('')
    expect(comparison.refused).toEqual([])
    const called = new Set(comparison.calls.map((call) => /: (\w+ [^\s?]+)/.exec(call)?.[1]))
    const routes = [...DECLARED_CALLS, ...OTHER_CALLS].map(({ name }) => name)
    expect([...routes, ...OPEN_ROUTES].filter((route) => !called.has(route))).toEqual([])
  },
  TIMEOUT_MS,
)
