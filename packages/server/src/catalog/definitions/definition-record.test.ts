import { PatchBody } from '@rollcall/protocol'
import { Check } from 'typebox/value'
import { expect, test } from 'vitest'
import { editsAsStored, editsFromStored, type Edits } from './definition-record.ts'

test.for<Edits>([
  { weight: 2 },
  { statusOverride: 'out_of_service', metadata: { a: null, 'rollcall.override-set-by:x': '1' } },
  { statusOverride: 'out_of_service', overrideSetBy: 'nacos' },
  { statusOverride: 'up', overrideSetBy: 'operator', weight: 2, metadata: { a: null, b: '1' } },
])('edits are stored as a patch that earlier releases accept, and read back: %j', (edits) => {
  const stored = editsAsStored(edits)

  expect(Check(PatchBody, stored)).toBe(true)
  expect(editsFromStored(stored)).toStrictEqual(edits)
})
