import { expect, test } from 'vitest'
import { formatFor } from './formats.ts'
import { ListKey } from './list-key.ts'

const json = formatFor({ accept: 'application/json' })
const xml = formatFor({})

test('each list, view and format has its own key, whatever was asked before', () => {
  const orders = new ListKey('app ORDERS')
  const keys = [
    orders.for('shop', json),
    orders.for('pay', json),
    orders.for('pay', xml),
    new ListKey('app USERS').for('pay', xml),
  ]

  expect(new Set(keys).size).toBe(4)
  expect(orders.for('shop', json)).toBe(keys[0])
})
