import { expect, test } from 'vitest'
import { consulNotes } from './consul-notes.ts'

function notesFor(withoutAgent: Record<string, number>, lost: Record<string, number> = {}) {
  const found = {
    no_agent: new Map(Object.entries(withoutAgent)),
    lost_address: new Map(Object.entries(lost)),
  }
  return consulNotes({ consul: { unwatched: () => Promise.resolve(found) } })
}

test('has no note if all services are watched', async () => {
  expect(await notesFor({})).toEqual([])
})

test('has one note for each kind, with the services in the order of their names', async () => {
  expect(await notesFor({ pay: 1, orders: 2 }, { mail: 1 })).toEqual([
    expect.stringContaining('has failed: "orders" (2 instances), "pay" (1 instance). Give each'),
    expect.stringContaining('no longer reports: "mail" (1 instance). The address may still work'),
  ])
})

test('names five services, and counts the others', async () => {
  expect(await notesFor({ g: 1, f: 1, e: 1, d: 1, c: 1, b: 1, a: 1 })).toEqual([
    expect.stringContaining('"e" (1 instance) and 2 more.'),
  ])
})
