import { BUILT_IN_FIELDS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import {
  checkFields,
  draftOf,
  fieldsOf,
  patchOf,
  propertiesOf,
  type Pair,
} from './resource-fields.ts'

const machine = fieldsOf({ type: 'machine', primaryKey: 'hostname', schema: null })

test('the fields are the primary key, the required properties and the rest of the schema', () => {
  const properties = {
    cooled: { type: 'boolean' },
    units: { enum: [42, 48], description: 'Height' },
    old: false,
    row: { examples: ['07'] },
  }
  const schema = { required: ['row', 'site'], properties }
  expect(fieldsOf({ type: 'rack', primaryKey: 'name', schema })).toEqual([
    { name: 'name', isRequired: true },
    { name: 'row', isRequired: true, example: '07' },
    { name: 'site', isRequired: true },
    { name: 'cooled', isRequired: false, choices: ['true', 'false'] },
    { name: 'units', isRequired: false, choices: ['42', '48'], hint: 'Height' },
  ])
  expect(machine.map(({ name }) => name)).toEqual(['hostname', 'ip'])
})

test('a form that is saved untouched changes nothing', () => {
  const before = { hostname: 'a', ip: '', ' odd ': '', note: 'two\r\nlines', constructor: 'x' }
  expect(propertiesOf(draftOf(before, machine), machine, before)).toEqual(before)
  expect(patchOf(before, { ...before })).toEqual({})
})

test('an emptied field and a removed pair are removed, and an empty pair is skipped', () => {
  const before = { hostname: 'a', ip: '10.0.0.1', rack: '7' }
  const pairs: Pair[] = [
    [' row ', '07'],
    ['', ''],
  ]
  const values = new Map(Object.entries({ ...before, ip: '' }))
  const after = propertiesOf({ values, pairs }, machine, before)
  expect(patchOf(before, after)).toEqual({ ip: null, rack: null, row: '07' })
})

test('rejects a value without a name, and a repeated name', () => {
  const values = new Map([['hostname', 'a']])
  expect(() => propertiesOf({ values, pairs: [['', 'x']] }, machine)).toThrow('needs a name')
  expect(() => propertiesOf({ values, pairs: [['hostname', 'b']] }, machine)).toThrow('twice')
})

test('the form of a built-in type follows its fields, unless a user has given it a schema', () => {
  const fields = [...(BUILT_IN_FIELDS.get('collect') ?? [])]
  const collect = { type: 'collect', primaryKey: 'name', schema: null, fields }
  const port = { name: 'web', measurement_type: 'PORT' }
  const required = (values = {}) =>
    fieldsOf(collect, values).flatMap(({ name, isRequired }) => (isRequired ? name : []))
  expect(required()).toEqual(['name', 'measurement_type'])
  expect(required(port)).toEqual(['name', 'measurement_type', 'port'])
  expect(() => checkFields(collect, port)).toThrow('port is missing')
  expect(() => checkFields(collect, { ...port, interval: '5' }, port)).not.toThrow()
  const own = { ...collect, schema: { required: ['owner'] } }
  expect(fieldsOf(own).map(({ name }) => name)).toEqual(['name', 'owner'])
  expect(() => checkFields(own, port)).not.toThrow()
})
