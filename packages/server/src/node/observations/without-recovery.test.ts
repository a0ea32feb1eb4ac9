import { expect, test } from 'vitest'
import { WITHOUT_MAJORITY } from '../members/index.ts'
import { withoutRecovery } from './without-recovery.ts'

test('keeps the reason and the checks, and omits the recovery', () => {
  const reason = withoutRecovery(`It has no majority. ${WITHOUT_MAJORITY}`)
  expect(reason).toMatch(/^It has no majority\. Check that the other nodes run/)
  expect(reason).not.toContain('recover')
  expect(withoutRecovery('The disk is full.')).toBe('The disk is full.')
})
