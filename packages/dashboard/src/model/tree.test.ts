import type { NamespaceTree } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { branchesOf, countsOf, templatesOf } from './tree.ts'

function namespace(path: string, more: Partial<NamespaceTree> = {}): NamespaceTree {
  const kind = more.children ? 'inner' : 'leaf'
  const empty = { match: null, comment: '', revision: 1, children: [], resources: {} }
  return { id: path, path, name: path, kind, ...empty, ...more }
}

const db = namespace('shop/eu/db', { match: '^pg-', resources: { alarm: 1, machine: 2 } })
const web = namespace('shop/web', { comment: 'Front', resources: { machine: 3, rack: 1 } })
const shop = namespace('shop', {
  resources: { alarm: 7 },
  children: [namespace('shop/eu', { children: [db] }), web],
})
const root = namespace('', { children: [namespace('pool'), shop] })

const shown = (top: NamespaceTree, typed = '', opened: Record<string, boolean> = {}) =>
  branchesOf(top, { typed, opened: new Map(Object.entries(opened)) }).map(
    ({ namespace: { path }, level, isOpen }) =>
      `${level}${isOpen === undefined ? ' ' : isOpen ? '-' : '+'}${path}`,
  )

test('counts the resources of all leaves by type, machines first, and templates apart', () => {
  expect(countsOf(root).join(' ')).toBe('machine,5 alarm,1 rack,1')
  expect([templatesOf(shop), templatesOf(db)]).toEqual([7, 0])
})

test('a small tree is open, except where the user has closed it', () => {
  expect(shown(root)).toEqual(['0 pool', '0-shop', '1-shop/eu', '2 shop/eu/db', '1 shop/web'])
  expect(shown(shop, '', { 'shop/eu': false })).toEqual(['0+shop/eu', '0 shop/web'])
})

test('a large level starts closed, and a filter opens it', () => {
  const children = Array.from({ length: 5_000 }, (_, at) => namespace(`a/b/n${at}`))
  const a = namespace('a', { children: [namespace('a/b', { children })] })
  const top = namespace('', { children: [a] })
  expect(shown(top)).toEqual(['0-a', '1+a/b'])
  expect(shown(top, '', { 'a/b': true })).toHaveLength(5_002)
  expect(shown(top, 'n4999')).toEqual(['0-a', '1-a/b', '2 a/b/n4999'])
})

test('a filter finds paths below the top, rules and comments', () => {
  expect(shown(root, 'PG-')).toEqual(['0-shop', '1-shop/eu', '2 shop/eu/db'])
  expect(shown(root, 'shop front')).toEqual(['0-shop', '1 shop/web'])
  expect(shown(shop, 'shop')).toEqual([])
})
