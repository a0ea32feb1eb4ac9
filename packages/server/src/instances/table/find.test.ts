import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { find } from './find.ts'

type State = 'live' | 'ended' | 'absent'

test.for<readonly [own: State, other: State, found: string | undefined]>([
  ['live', 'absent', 'z1'],
  ['ended', 'absent', 'z1'],
  ['absent', 'live', 'z2'],
  ['absent', 'ended', undefined],
  ['live', 'ended', 'z1'],
  ['ended', 'live', 'z2'],
  ['ended', 'ended', 'z1'],
])(
  "a reference without a zone, %s in the node's zone and %s in another, finds %s",
  ([own, other, found]) => {
    const it = setUpPlane()
    for (const [zone, state] of Object.entries({ z1: own, z2: other })) {
      if (state !== 'absent') it.register({ zone })
      if (state === 'ended') it.plane.cancel(it.ref({ zone }))
    }

    expect(find(it.plane.core, it.ref())?.zone).toBe(found)
    expect(find(it.plane.core, it.ref({ id: 'unknown' }))).toBeUndefined()
  },
)
