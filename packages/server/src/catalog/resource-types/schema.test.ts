import { expect, test } from 'vitest'
import { compileSchema } from './schema.ts'

const patternProperties = { '^x-': { enum: ['on', 'off'] } }
const ofPort = { properties: { port: { const: '443' } }, required: ['port'] }

test.for([
  { if: { required: ['tls'] }, then: ofPort },
  { anyOf: [ofPort, { required: ['x-log'] }] },
  { dependentSchemas: { tls: ofPort } },
])('patternProperties applies beside a branch that is not taken: %j', (branches) => {
  const check = compileSchema({ patternProperties, ...branches })
  expect(check({ 'x-log': 'on' })).toBeUndefined()
  expect(check({ 'x-log': 'loud' })).toMatchObject({ path: '/x-log' })

  const closed = compileSchema({ patternProperties, ...branches, unevaluatedProperties: false })
  expect(closed({ 'x-log': 'on' })).toBeUndefined()
  for (const name of ['other', 'constructor'])
    expect(closed({ 'x-log': 'on', [name]: 'a' })).toMatchObject({ path: `/${name}` })
})
