import type { AuditLine } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { AuditSearch } from '../../security/index.ts'
import { LineFilter } from './line-filter.ts'

const AT_MS = 1_700_000_000_000
const LINE: AuditLine = {
  time: new Date(AT_MS).toISOString(),
  node: 'n1',
  principal: 'shop',
  by: 'token',
  operation: 'catalog.kv.put',
  result: 'ok',
}

function finds(search: Partial<AuditSearch>, fields: Partial<AuditLine> = {}): boolean {
  const filter = new LineFilter({ limit: 10, ...search })
  const line = { ...LINE, ...fields }
  return filter.mayBe(JSON.stringify(line)) && filter.matches(line)
}

test('a time range includes both of its ends', () => {
  expect(finds({ since: AT_MS, until: AT_MS })).toBe(true)
  expect(finds({ since: AT_MS + 1 })).toBe(false)
  expect(finds({ until: AT_MS - 1 })).toBe(false)
})

test.each(['principal', 'env'])('the %s must match exactly', (field) => {
  expect(finds({ [field]: 'shop' }, { [field]: 'shop' })).toBe(true)
  expect(finds({ [field]: 'shop' }, { [field]: 'shop-2' })).toBe(false)
})

test('a person matches a part of the caller in any case, but not the name of a key', () => {
  expect(finds({ person: 'ANN' }, { user: 'Ann@example.com' })).toBe(true)
  expect(finds({ person: 'ann' }, { name: 'ann' })).toBe(false)
})

test('only the result makes a line a refusal', () => {
  expect(finds({ refused: true }, { result: 'forbidden' })).toBe(true)
  expect(finds({ refused: true }, { name: 'forbidden' })).toBe(false)
})

test('finds a name by a prefix with characters that JSON or a pattern would escape', () => {
  expect(finds({ name: 'a"(b' }, { name: 'a"(b)/c' })).toBe(true)
})

test('the lines of a key include the delete of a prefix above it', () => {
  const search = { area: 'keys', name: 'app/port' } as const
  const operation = 'catalog.kv.deletePrefix'

  expect(finds(search, { name: 'app/port' })).toBe(true)
  expect(finds(search, { name: 'app/ports' })).toBe(false)
  expect(finds(search, { name: 'app/port', env: 'prod' })).toBe(false)
  expect(finds(search, { operation, name: 'app/' })).toBe(true)
  expect(finds(search, { operation, name: 'mail/' })).toBe(false)
})

test('the lines of a namespace include its subtree, and moves of its parent', () => {
  const findsChange = (name: string, to: string) =>
    finds(
      { area: 'namespaces', name: 'shop/web' },
      { operation: 'catalog.namespaces.change', name, to },
    )

  expect(findsChange('shop/web/eu', 'shop/web/eu')).toBe(true)
  expect(findsChange('shop/webs', 'shop/webs')).toBe(false)
  expect(findsChange('shop', 'store')).toBe(true)
  expect(findsChange('store', 'shop')).toBe(true)
  expect(findsChange('shop', 'shop')).toBe(false)
})
