import { MACHINE_METADATA_KEY, MACHINE_SERVICE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import type { Facts } from '../../instances/index.ts'
import { DEFAULT_FACTS } from '../../testing/instances/default-facts.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { MachineDirectory } from './machine-directory.ts'
import { cluesOf, runsOn } from './runs-on.ts'

/** Returns the answers for the machines `east` and `west`, which share the address 172.17.0.1. */
function answersFor(facts: Partial<Facts>) {
  const { plane, register } = setUpPlane()
  register({ service: MACHINE_SERVICE, id: 'east' }, { metadata: { ip: '10.0.0.1,172.17.0.1' } })
  register({ service: MACHINE_SERVICE, id: 'west' }, { metadata: { ip: '10.0.0.2,172.17.0.1' } })
  const directory = new MachineDirectory(undefined, undefined)
  const reading = directory.readAgents(plane)
  while (reading.next().done !== true) continue
  const clues = cluesOf({ ...DEFAULT_FACTS, ...facts })
  return {
    east: runsOn(clues, directory.find('east'), directory),
    west: runsOn(clues, directory.find('west'), directory),
  }
}

test.each<Partial<Facts>>([
  { hostname: 'EAST' },
  { hostname: 'container', addresses: ['http://10.0.0.1:80'] },
  { hostname: 'container', metadata: { [MACHINE_METADATA_KEY]: 'east' } },
  { hostname: 'east', addresses: ['http://172.17.0.1:80'] },
  { hostname: 'west.example.com', addresses: ['http://10.0.0.1:80'] },
])('an instance with %j runs on exactly one machine', (facts) => {
  expect(answersFor(facts)).toEqual({ east: true, west: false })
})

test("the hostname wins over another machine's address", () => {
  expect(answersFor({ hostname: 'east', addresses: ['http://10.0.0.2:80'] })).toEqual({
    east: true,
    west: 'other_machine',
  })
})

test.each(['172.17.0.1', '127.0.0.1'])('the shared address %s identifies no machine', (ip) => {
  expect(answersFor({ addresses: [`http://${ip}:80`] })).toEqual({
    east: 'shared_address',
    west: 'shared_address',
  })
})

test('a name that only adds a domain is uncertain, and a longer name does not match', () => {
  expect(answersFor({ hostname: 'east.example.com' }).east).toBe('similar_name')
  expect(answersFor({ hostname: 'eastern' }).east).toBe(false)
})
