import { expect, test } from 'vitest'
import { parseAccessFile } from './access-file.ts'
import { hashToken } from './access-list.ts'
import { createAuthorize } from '../authorize.ts'
import { digestOf } from '../rights.ts'
import { idOfToken, stateOfToken } from './static-tokens.ts'

const HASH = hashToken('one')
const fileWith = (tokens: string) =>
  parseAccessFile('a.yaml', `principals:\n  pay: { policies: reader, tokens: ${tokens} }`)

test.each([
  ['2027-06-30', '2027-06-30T00:00:00Z', 'on 2027-06-30 at 00:00 UTC'],
  ['2027-06-30T18:30+02:00', '2027-06-30T16:30:00Z', 'at 2027-06-30T16:30:00Z'],
])('a token with the date %s is valid until %s, and then says so', (date, end, words) => {
  const file = { current: fileWith(`{ hash: '${HASH}', name: ci, expires: ${date} }`) }
  const at = (wallMs: number) =>
    createAuthorize(undefined, { file, clock: { wallMs: () => wallMs } })({
      path: '/x',
      authorizationHeader: 'Bearer one',
    })
  const endsAtMs = Date.parse(end)
  expect(at(endsAtMs - 1)).toMatchObject({ principal: 'pay', tokenName: 'ci', endsAtMs })
  expect(() => at(endsAtMs)).toThrow(`The token "ci" of "pay" expired ${words};`)
})

test.each([
  ['{ name: ci }', 'must be sha256:HEX'],
  ['{ hash: hunter2 }', 'must be sha256:HEX'],
  [`{ hash: '${HASH}', expire: 2027-06-30 }`, 'a token has the key "expire"'],
  [`{ hash: '${HASH}', name: 'a b' }`, 'the name of a token must be'],
  [`['${HASH}', { hash: '${HASH}', expires: 2027-06-30 }]`, 'has this token twice'],
  [`[{ hash: '${HASH}', expires: 2027-06-30 }, '${HASH}']`, 'has this token twice'],
  ...['', '90d', '2027-02-30', '2027-13-01', '2027-06-30T18:00', '30.06.2027'].map((date) => [
    `{ hash: '${HASH}', expires: ${date} }`,
    'a.yaml:2: "expires" must be a day',
  ]),
])('refuses the tokens %s', (tokens, problem) => {
  expect(() => fileWith(tokens)).toThrow(problem)
  expect(() => fileWith(tokens)).not.toThrow('hunter2')
})

test('a file of release 0.3.0 stays valid and keeps its digest, which a name or a date changes', () => {
  expect(fileWith(`['${HASH}', '${HASH}']`).tokens.size).toBe(1)
  const digests = ['', ', name: ci', ', expires: 2027-06-30', ', expires: 2027-07-01'].map(
    (details) => fileWith(`{ hash: '${HASH}'${details} }`).digest,
  )
  expect(new Set(digests).size).toBe(4)
  // Nodes of both releases compare it during an upgrade.
  const { digest, principals } = fileWith(`'${HASH}'`)
  const rights = principals.get('pay')?.rights.digest
  const old = { name: 'pay', tokens: [HASH], certificates: [], networks: [], rights }
  expect([digest, digests[0]]).toEqual(Array(2).fill(digestOf([JSON.stringify(old)])))
})

test.each([
  [undefined, 'valid'],
  [14 * 86_400_000 + 1, 'valid'],
  [14 * 86_400_000, 'expiring'],
  [1, 'expiring'],
  [0, 'expired'],
])('a token that ends in %s ms is %s', (leftMs, state) => {
  const endsAtMs = leftMs === undefined ? undefined : 5_000 + leftMs
  expect(stateOfToken({ hash: HASH, endsAtMs }, 5_000)).toBe(state)
})

test('the id of a token is the first six digits of its hash', () => {
  expect(idOfToken({ hash: hashToken('abc') })).toBe('ba7816')
})
