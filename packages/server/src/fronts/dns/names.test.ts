import { expect, test } from 'vitest'
import { joinLabels, labelsOf, meantBy, parseName, readingsOf } from './names.ts'

test.each([
  ['web.service', { kind: 'service', head: ['web'], env: undefined, zone: undefined }],
  ['web.service.prod.env.east.zone', { env: 'prod', zone: 'east', mayBeDatacenter: false }],
  ['web.service.east.dc', { zone: 'east', mayBeDatacenter: true }],
  ['h1.node.east', { kind: 'node', head: ['h1'], zone: 'east' }],
  ['node.service.service.env', { kind: 'service', head: ['node'], env: 'service' }],
  ['_web._tcp', { kind: 'service', head: ['_web', '_tcp'] }],
  ['prod.env', { kind: 'place', head: [], env: 'prod' }],
])('parses the name %s', (name, parts) => {
  expect(parseName(name.split('.'))).toMatchObject(parts)
})

test('rejects a name with two envs or two zones', () => {
  expect(parseName('web.service.prod.env.test.env'.split('.'))).toBeUndefined()
  expect(parseName('web.service.east.zone.west'.split('.'))).toBeUndefined()
})

test('tries a service name with dots before it reads a label as a tag', () => {
  expect([...readingsOf(['v2', 'web'])]).toEqual([
    { service: 'v2.web' },
    { service: 'web', selector: 'v2' },
  ])
})

test('the protocol of an SRV name selects instances, unless it is _tcp', () => {
  expect([...readingsOf(['_web', '_tcp'])]).toEqual([{ service: 'web' }])
  expect([...readingsOf(['_web', '_grpc'])]).toEqual([{ service: 'web', selector: 'grpc' }])
})

test('only a hyphen stands for other punctuation, and the exact spelling wins', () => {
  expect(meantBy('a-b', ['A_B'])).toBe('a_b')
  expect(meantBy('a-b', ['a_b', 'a-b'])).toBe('a-b')
  expect(meantBy('a_b', ['a-b', 'a.b'])).toBeUndefined()
})

test('a name that is too long for one label continues in the next label', () => {
  const name = `${'a'.repeat(70)}.web`

  expect(labelsOf(name).map(({ length }) => length)).toEqual([63, 7, 3])
  expect(joinLabels(labelsOf(name))).toBe(name)
})
