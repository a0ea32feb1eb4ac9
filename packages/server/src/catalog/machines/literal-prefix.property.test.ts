import fc from 'fast-check'
import { RegistryError } from '@rollcall/protocol/errors'
import { rounds } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { compilePattern } from '../patterns/patterns.ts'
import { literalPrefixOf } from './literal-prefix.ts'

const PIECES = String.raw`a b \. . | ( ) (a|b) [ ] \ ? * + {0} (?i) \Q \E \Q\E ^ $`.split(' ')
const HOSTNAMES = ['', 'a', 'b', 'A', 'aa', 'ab', 'ba', 'a.', 'abb', 'bab', 'a.b', 'aab']

test('every hostname that a pattern finds has its start', () => {
  const patterns = fc.array(fc.constantFrom(...PIECES), { maxLength: 5 })
  const property = fc.property(fc.constantFrom<string>('^a', '^ab'), patterns, (first, pieces) => {
    const pattern = first + pieces.join('')
    const { text, isWhole } = literalPrefixOf(pattern)
    expect(foundBy(pattern).filter((hostname) => !hostname.startsWith(text))).toEqual([])
    if (isWhole) expect(foundBy(pattern)).toEqual(HOSTNAMES.filter((name) => name.startsWith(text)))
  })
  const examples: [string, string[]][] = [['^a', ['+', '\\Q\\E', '?']]]
  fc.assert(property, { seed: 1, numRuns: rounds(1_000, 20_000), examples })
})

function foundBy(text: string): readonly string[] {
  try {
    const pattern = compilePattern(text, 'match')
    return HOSTNAMES.filter((hostname) => pattern.find(hostname))
  } catch (error) {
    if (error instanceof RegistryError) return []
    throw error
  }
}
