import { expect, test } from 'vitest'
import { RegistryError } from '@rollcall/protocol'
import { instanceOf } from '@rollcall/runtime/testing'
import { OF_RENEWALS, requestsOf } from './registrar-calls.ts'
import { RegistrarState, type TrackedRegistration, type Registration } from './registrar-state.ts'

const SESSION = 1_700_000_000_000

function registrationOf(id: string, version = '1'): Registration {
  return { service: 'orders', id, body: { addresses: ['http://h:80'], version } }
}

function setUp(...ids: readonly string[]) {
  const table = new RegistrarState(SESSION)
  for (const id of ids) table.put(registrationOf(id))
  return { table, first: () => theOnly(table.due('register', 0)) }
}

function theOnly(entries: readonly TrackedRegistration[]): TrackedRegistration {
  const [entry] = entries
  if (!entry || entries.length > 1) throw new Error(`${entries.length} entries are due, not one.`)
  return entry
}

function confirm(table: RegistrarState, entry: TrackedRegistration): void {
  table.registering(entry)
  table.registered(entry, entry.registration, instanceOf({ id: entry.registration.id }))
}

const supersededAt = (session: number) =>
  new RegistryError('superseded', 'newer', { details: { session } })

test('ignores unchanged content and registers changed content', () => {
  const { table, first } = setUp('a')
  confirm(table, first())
  expect(table.pending.size).toBe(0)

  expect(table.put(registrationOf('a'))).toBe(false)
  expect(table.put(registrationOf('a', '2'))).toBe(true)
  expect(first().session).toBe(SESSION)
})

test('registers content that was put while a register was pending', () => {
  const { table, first } = setUp('a')
  const entry = first()
  const sent = entry.registration
  table.registering(entry)
  table.put(registrationOf('a', '2'))

  table.registered(entry, sent, instanceOf())
  expect(first().registration.body.version).toBe('2')
})

test('cancels an instance that was removed while its register was pending', () => {
  const { table, first } = setUp('a')
  const entry = first()
  table.registering(entry)
  table.remove({ service: 'orders', id: 'a' })

  table.registered(entry, entry.registration, instanceOf())
  expect(table.due('cancel', 0)).toEqual([entry])
  expect(table.renewable()).toEqual([])
})

test('drops an instance without a cancel if no register was sent', () => {
  const { table } = setUp('a')
  table.remove({ service: 'orders', id: 'a' })
  expect(table.pending.size).toBe(0)
})

test('keeps the session if an instance is put again before its cancel is sent', () => {
  const { table, first } = setUp('a')
  confirm(table, first())
  table.remove({ service: 'orders', id: 'a' })
  expect(table.put(registrationOf('a'))).toBe(true)
  expect(first().session).toBe(SESSION)
})

test('uses a greater session after its own cancel', () => {
  const { table, first } = setUp('a')
  const entry = first()
  confirm(table, entry)
  table.remove({ service: 'orders', id: 'a' })
  table.cancelling(entry)
  table.cancelled(entry)

  table.put(registrationOf('a'))
  expect(first().session).toBe(SESSION + 1)
})

test('registers an instance in a greater session if it is put again while its cancel is pending', () => {
  const { table, first } = setUp('a')
  const entry = first()
  confirm(table, entry)
  table.remove({ service: 'orders', id: 'a' })
  table.cancelling(entry)
  table.put(registrationOf('a'))

  table.cancelled(entry)
  expect(first().session).toBe(SESSION + 1)
})

test('raises the session once if the first register is superseded', () => {
  const { table, first } = setUp('a')
  const entry = first()
  table.registering(entry)

  expect(table.raiseSession(entry, supersededAt(SESSION + 500))).toBe(true)
  expect(entry.session).toBe(SESSION + 501)
  expect(table.raiseSession(entry, supersededAt(SESSION + 900))).toBe(false)
})

test('spreads the sessions that rivals raise to', () => {
  const { table, first } = setUp('a')
  table.raiseSession(first(), supersededAt(SESSION), 0.5)
  expect(first().session).toBe(SESSION + 126)
})

test('does not raise the session if a later register is superseded', () => {
  const { table, first } = setUp('a')
  confirm(table, first())
  table.put(registrationOf('a', '2'))
  expect(table.raiseSession(first(), supersededAt(SESSION + 500))).toBe(false)
})

test('raises the session each time that a node has cancelled it as a duplicate', () => {
  const { table, first } = setUp('a')
  const displacedAt = (session: number) =>
    new RegistryError('superseded', '', { details: { session, displaced: true } })
  const entry = first()
  confirm(table, entry)
  const answers = [
    displacedAt(SESSION),
    displacedAt(SESSION + 1),
    displacedAt(SESSION + 900),
    supersededAt(SESSION + 2),
  ]
  expect(answers.map((answer) => table.raiseSession(entry, answer))).toEqual([
    true,
    true,
    false,
    false,
  ])
})

test('uses the env and zone that the server confirmed', () => {
  const { table, first } = setUp('a')
  const entry = first()
  expect(table.at(entry)).toEqual({ service: 'orders', id: 'a' })

  confirm(table, entry)
  expect(table.at(entry)).toEqual({ service: 'orders', id: 'a', env: 'prod', zone: 'z1' })
  const item = { service: 'orders', id: 'a', env: 'prod', zone: 'z1', session: SESSION, content: 7 }
  expect(table.renewable()).toEqual([{ entry, item }])
})

test('splits renewals by count', () => {
  const { table, first } = setUp('a')
  confirm(table, first())
  const [one] = table.renewable()
  const many = Array.from({ length: 20_001 }, () => one).filter((each) => each !== undefined)

  expect(requestsOf(many, OF_RENEWALS, ({ item }) => item).map((batch) => batch.length)).toEqual([
    10_000, 10_000, 1,
  ])
  expect(requestsOf([], OF_RENEWALS, ({ item }) => item)).toEqual([])
})

test('splits renewals with long names before they exceed 4 MiB', () => {
  const long = 'n'.repeat(128)
  const item = {
    service: long,
    id: long,
    env: long,
    zone: long,
    session: SESSION,
    content: 2 ** 52,
  }
  const { first } = setUp('a')
  const all = Array.from({ length: 10_000 }, () => ({ entry: first(), item }))

  const batches = requestsOf(all, OF_RENEWALS, ({ item }) => item)
  const sizes = batches.map((batch) =>
    Buffer.byteLength(JSON.stringify({ instances: batch.map(({ item }) => item) })),
  )
  expect(batches.flat()).toHaveLength(10_000)
  expect(Math.max(...sizes)).toBeLessThanOrEqual(4 * 1024 * 1024)
  expect(batches).toHaveLength(2)
})
