import { expect, test } from 'vitest'
import { gapsOfUse } from './selection.ts'

const young = { id: 'n1', since: 1 }

test.for([
  [undefined, /needs the right to write it/],
  [{ complete: true, nodes: [young] }, /^$/],
  [{ complete: false, nodes: [young] }, /only since its start/],
  [{ complete: false, nodes: [young, { id: 'n2', failure: 'lost' }] }, /did not say/],
] as [Parameters<typeof gapsOfUse>[0], RegExp][])(
  'the dependencies %j have the gap %s',
  ([used, gap]) => {
    expect(gapsOfUse(used).join()).toMatch(gap)
  },
)
