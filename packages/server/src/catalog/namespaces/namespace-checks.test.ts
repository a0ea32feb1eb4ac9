import fc from 'fast-check'
import { expect, test } from 'vitest'
import { namespaceDoubt } from '@rollcall/protocol'
import { tryOr } from '@rollcall/runtime'
import { checkNamespaceName } from './namespace-checks.ts'

const isValid = (name: string) =>
  tryOr('', () => checkNamespaceName({ hasEarlierRelease: () => false }, name)) !== ''

test('clients doubt exactly the names that the node refuses, and suggest valid names', () => {
  const unit = fc.constantFrom(...Array.from('aZ7-_. 系ＡａİßΣⅣ²ǅｶำ\u0308\u200b\u3164😀'))
  fc.assert(
    fc.property(fc.string({ unit, minLength: 1, maxLength: 4 }), (name) => {
      const doubt = namespaceDoubt(name)
      expect(doubt === undefined).toBe(isValid(name))
      expect(isValid(doubt?.suggestion ?? 'a')).toBe(true)
    }),
  )
})
