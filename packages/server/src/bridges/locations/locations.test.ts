import { expect, test } from 'vitest'
import { setUpApp } from '../../testing/app-harness.ts'
import { hostsOfMachine, Locations } from './locations.ts'

const LOCAL = 'http://127.0.0.1:80'
const CARD = 'http://10.0.0.9:80'
const WITH_NODE = ['127.0.0.1', '::ffff:10.0.0.1']
const EVERYBODY = [...WITH_NODE, '10.0.0.2', '10.0.0.3']

test.each([
  ['on the machine of the node', { hostname: 'node' }, WITH_NODE],
  ['on a machine with an agent', { hostname: 'b' }, ['10.0.0.2']],
  ['with a machine as its id', { hostname: '' }, ['10.0.0.2']],
  ['that names its machine', { metadata: { 'rollcall.machine': 'b' } }, ['10.0.0.2']],
  ['on a machine with unknown addresses', { hostname: 'c', tags: ['agent'] }, []],
  ['on an unknown machine', {}, EVERYBODY],
  ['on an unknown machine, with another address', { addresses: [LOCAL, CARD] }, WITH_NODE],
])('offers the loopback address of an instance %s', async (_, facts, expected) => {
  await using h = await setUpApp()
  await h.api('PUT /services/infra.machine/instances/b?env=other', {
    body: { addresses: [], metadata: { addresses: '10.0.0.2,fd00::2' } },
  })
  const locations = new Locations({
    instances: h.plane,
    clock: h.clock,
    ownMachine: () => ({ hostname: 'node', addresses: ['10.0.0.1'] }),
  })
  const instance = { hostname: 'web-1', addresses: [LOCAL], tags: [], metadata: {}, ...facts }
  expect(
    EVERYBODY.filter((ip) => locations.offered({ id: 'b', facts: instance }, ip).includes(LOCAL)),
  ).toEqual(expected)
  expect(
    locations.offered({ id: 'b', facts: { ...instance, addresses: [LOCAL, CARD] } }, '10.0.0.3'),
  ).toEqual([CARD])
})

test('lists the unoffered addresses of a machine last', () => {
  const metadata = { addresses: '10.9.0.1,10.0.0.2,10.0.0.1', 'rollcall.unoffered': '10.9.0.1' }
  expect(hostsOfMachine(metadata)).toEqual(['10.0.0.2', '10.0.0.1', '10.9.0.1'])
})
