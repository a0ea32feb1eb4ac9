import { expect, test } from 'vitest'
import { compare } from './compare.ts'

/** Imports machines with a new rack. `stored` has `NAMESPACE HOSTNAME`, as the result does. */
function plan(stored: readonly string[], hostnames: readonly string[], { update = true } = {}) {
  const columns = ['hostname', 'rack']
  const rows = hostnames.map((hostname, at) => ({
    number: at + 1,
    properties: { hostname, rack: 'r1' },
  }))
  const existing = stored.map((text) => {
    const [ns = '', hostname = ''] = text.split(' ')
    return { id: text, ns, type: 'machine', properties: { hostname }, revision: 1 }
  })
  const type = 'machine'
  const rules = { type, columns, primaryKey: 'hostname', key: undefined, update }
  const { difference, problems } = compare(
    { type, update, place: true, rows: { format: 'csv', columns, rows, notes: [] } },
    {
      rules: { ...rules, fields: [], comparesRevisions: true },
      existing,
      isLeaf: false,
      placements: new Map(),
    },
  )
  expect(problems).toEqual([])
  return difference.steps.map(
    ({ operation, ns, properties }) =>
      `${Object.keys(operation).join()} ${ns} ${properties['hostname']}`,
  )
}

test('an update gives its spelling to a machine in the pool', () => {
  expect(plan(['pool web-4'], ['WEB-4'])).toEqual(['delete pool web-4', 'add pool WEB-4'])
})

test('an update keeps the spelling of a machine in another leaf', () => {
  expect(plan(['pool web-4', 'web web-4'], ['WEB-4'])).toEqual([
    'update pool web-4',
    'update web web-4',
  ])
})

test('spellings that may be different machines are not matched', () => {
  expect(plan(['pool web-4'], ['web.4'])).toEqual(['add pool web.4'])
  expect(plan(['pool web-4', 'a Web-4'], ['WEB-4'])).toEqual(['add pool WEB-4'])
  expect(plan(['pool web-4', 'a WEB-4'], ['WEB-4'])).toEqual(['update a WEB-4'])
  expect(plan(['pool web-4'], ['WEB-4', 'Web-4'])).toEqual(['add pool WEB-4', 'add pool Web-4'])
})

test('without an update, another spelling is added and not refused', () => {
  expect(plan(['pool web-4'], ['WEB-4'], { update: false })).toEqual(['add pool WEB-4'])
})
