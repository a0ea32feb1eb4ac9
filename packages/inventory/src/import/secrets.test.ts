import { expect, test } from 'vitest'
import { secretColumnNotes, secretColumns, secretNames } from './secrets.ts'

test.for(['password', 'Root Password', '密码', '密碼', 'Kennwort', 'api_key', 'ipmiPass'])(
  'the column %s has a secret, unless it is empty or a boolean',
  (name) => {
    const harmless = [{ [name]: '' }, { [name]: null }, { [name]: 'Yes' }]
    expect(secretNames(harmless)).toEqual([])
    expect(secretNames([...harmless, { [name]: 'not yes' }])).toEqual([name])
  },
)

test('an ordinary column has a secret only if its value looks like one', () => {
  const url = 'mysql://app:made-up@db/shop'
  expect(secretNames([{ key: 'a', Auth: 'ldap', owner: 'ann', url: 'http://db' }])).toEqual([])
  expect(secretNames([{ key: url, url }, { url }])).toEqual(['key', 'url'])
})

test('the primary key is not offered for omission', () => {
  const rows = [{ number: 1, properties: { token: 'a', pw: 'b' } }]
  expect(secretColumns(rows, 'token')).toEqual(['pw'])
})

test('the warning names the columns, and the option that omits the first', () => {
  expect(secretColumnNotes([])).toEqual([])
  expect(secretColumnNotes(['密码', 'pw'])[0]).toMatch(/: "密码", "pw"\. .* --map 密码=\.$/)
  expect(secretColumnNotes(['root pw'])[0]).toMatch(/ --map "root pw="\.$/)
})
