import { expect, test } from 'vitest'
import { parseAccessFile } from './access-file.ts'
import { hashToken } from './access-list.ts'

const PAY = `pay: { tokens: '${hashToken('one')}', policies: [reader, agent] }`
const listOf = (...principals: string[]) =>
  parseAccessFile('a.yaml', `principals: { ${principals.join(', ')} }`)

test('the file has a token as "sha256:" and its hash', () => {
  expect(hashToken('abc')).toMatch(/^sha256:ba7816bf[\da-f]{56}$/)
})

test('finds a token with its principal, also the second time, and never by its hash', () => {
  const list = listOf(PAY, 'shop: {}')
  const owners = ['one', 'one', 'two', 'two', hashToken('one')].map(
    (token) => list.byToken(token)?.principal.name,
  )
  expect(owners).toEqual(['pay', 'pay', undefined, undefined, undefined])
})

test('lists the principals that a reload adds, changes or removes', () => {
  const earlier = listOf(PAY, 'shop: { policies: reader }', 'web: {}', 'old: {}')
  const next = listOf('new: {}', 'web: { limits: { watchers: 1 } }', 'shop: {}', PAY)
  expect(next.changesSince(earlier)).toEqual([
    { name: 'shop', action: 'change' },
    { name: 'web', action: 'change' },
    { name: 'old', action: 'remove' },
    { name: 'new', action: 'add' },
  ])
})

test('the digest ignores the order of principals and of their policies', () => {
  const swapped = PAY.replace('reader, agent', 'agent, reader, agent')
  expect(listOf('shop: {}', swapped).digest).toBe(listOf(PAY, 'shop: {}').digest)
})
