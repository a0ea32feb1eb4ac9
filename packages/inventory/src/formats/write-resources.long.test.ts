import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Resource } from '@rollcall/protocol'
import { FORMATS } from '../row.ts'
import { readRows } from './read-rows.ts'
import { writeResources } from './write-resources.ts'

const machine = (ns: string, properties: Record<string, string>, id = 'x'): Resource => ({
  id,
  ns,
  properties,
  type: 'machine',
  revision: 1,
})

const piece = fc.constantFrom(
  ...'\'"=-+@,;|#:\\ \t\r\n\u00A0\u0085\u2028\uFEFF\u001A\u0000aA7ü'.split(''),
  '\r\n',
  '="07"',
  'id',
  'ns',
  'ID',
  'properties',
  'properties.',
  'null',
  '<<',
  '😀',
  'constructor',
)
const text = (minLength: number) =>
  fc.array(piece, { minLength, maxLength: 3 }).map((all) => all.join(''))
const resources = fc.array(
  fc
    .tuple(
      fc.constantFrom('pool', 'shop/db', '-7'),
      fc.dictionary(text(1), text(0), { minKeys: 1, maxKeys: 4, noNullPrototype: true }),
      fc.constantFrom('x', '007', '-1'),
    )
    .map((parts) => machine(...parts)),
  { minLength: 1, maxLength: 3 },
)

test.each(FORMATS)('an export as %s is read back unchanged', (format) => {
  fc.assert(
    fc.property(resources, (all) => {
      const bytes = new TextEncoder().encode(writeResources(all, { format }))
      const { rows } = readRows(bytes, { name: 'The file', known: ['a'] })
      expect(rows.map(({ id, ns, properties }) => machine(ns ?? '', properties, id))).toEqual(all)
    }),
    { numRuns: 300 },
  )
})

test('CSV has a byte-order mark, and no cell that a spreadsheet would run', () => {
  const all = [machine('p', { hostname: 'ü', a: '=1+1', b: "'@x", c: "'tis", d: '', id: ' -1' })]
  expect(writeResources(all, { format: 'csv', primaryKey: 'hostname' })).toBe(
    "\uFEFFid,ns,hostname,a,b,c,d,properties.id\r\nx,p,ü,'=1+1,''@x,'tis,',' -1\r\n",
  )
})

test('an inventory has valid names, and no property controls Ansible', () => {
  const all = [
    machine('shop/db', {
      hostname: 'db-1',
      ip: '10.0.0.1/24,10.0.0.2',
      a_b: 'no',
      'a b': '{{ x }}',
    }),
    machine('shop-db', { hostname: 'w[1:3]', ansible_connection: 'local', port: '07' }),
    machine('all', { hostname: 'db-1', ip: '{{ x }}' }),
  ]
  expect(writeResources(all, { format: 'ansible' })).toBe(`all:
  children:
    shop:
      children:
        shop__db:
          hosts:
            db-1:
              ansible_host: "10.0.0.1"
              hostname: db-1
              ip: "10.0.0.1/24,10.0.0.2"
              a_b: "no"
              a_b_2: !unsafe "{{ x }}"
              rollcall_properties:
                "a b": !unsafe "{{ x }}"
    shop_db:
      hosts:
        w_1_3_:
          hostname: "w[1:3]"
          rollcall_ansible_connection: local
          rollcall_port: "07"
    "_all":
      hosts:
        db-1:
          hostname: db-1
          ip: !unsafe "{{ x }}"
`)
})
