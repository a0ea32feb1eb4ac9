import { expect, test } from 'vitest'
import { readRows, type ReadRowsOptions } from './read-rows.ts'
import { writeAnsible } from './write-ansible.ts'

const read = (text: string, options: Partial<ReadRowsOptions> = {}) =>
  readRows(new TextEncoder().encode(text), {
    name: 'The file',
    known: ['hostname', 'ip'],
    ...options,
  })
const propertiesIn = (text: string) => read(text).rows.map(({ properties }) => properties)

const listing = (hostvars: object, groups: object = {}) =>
  JSON.stringify({ ...groups, _meta: { hostvars } })

const LISTING = {
  _meta: {
    hostvars: {
      'web-1': {
        ansible_host: '10.0.0.1',
        ansible_password: 'p',
        db: { user: 'app', db_password: 'p' },
        key: { __ansible_vault: '$ANSIBLE_VAULT;1.1' },
        motd: { __ansible_unsafe: '{{ x }}' },
        bypass: 'yes',
        id: '7',
        adminPwd: 'p',
        dsn: 'pg://app:p@db/x',
      },
      'db-1': { ansible_host: 'db.example.org', hostname: '{{ inventory_hostname }}' },
      'db-2': { ansible_host: '10.0.0.9', ip: '10.1.0.9', hostname: 'db-2.example.org' },
    },
  },
  all: { children: ['ungrouped', 'web', 'eu'] },
  web: { hosts: ['web-1', 'web-2'] },
  eu: { hosts: ['web-1'] },
  ungrouped: { hosts: ['db-1', 'db-2'] },
}

test.each([0, 4])('reads the output of ansible-inventory with an indent of %i', (indent) => {
  const { rows, notes } = read(JSON.stringify(LISTING, undefined, indent))

  expect(rows.map(({ properties }) => properties)).toEqual([
    {
      hostname: 'web-1',
      groups: 'web,eu',
      ip: '10.0.0.1',
      'db.user': 'app',
      motd: '{{ x }}',
      bypass: 'yes',
      id: '7',
    },
    { hostname: 'db-1', ansible_host: 'db.example.org' },
    { hostname: 'db-2.example.org', ip: '10.1.0.9', ansible_host: '10.0.0.9' },
    { hostname: 'web-2', groups: 'web' },
  ])
  expect(notes).toEqual([
    expect.stringContaining(
      'left out: "ansible_password", "db_password", "key", "adminPwd", "dsn".',
    ),
    expect.stringContaining('become properties: "db", "motd", "bypass", "id".'),
  ])
})

test.each([
  ['10.0.0.1', {}, { hostname: '10.0.0.1', ip: '10.0.0.1' }],
  ['10.0.0.1', { hostname: 'a' }, { hostname: 'a', ip: '10.0.0.1' }],
  ['10.0.0.1', { ansible_host: '10.0.0.2' }, { hostname: '10.0.0.1', ip: '10.0.0.2' }],
  ['a', { rollcall_rack: '1', u: null }, { hostname: 'a', rollcall_rack: '1' }],
  ['a', { ansible_ssh_host: 'fd00::1' }, { hostname: 'a', ip: 'fd00::1' }],
  ['a', { ansible_host: '10.0.0.999' }, { hostname: 'a', ansible_host: '10.0.0.999' }],
  ['a', { properties: '1', ns: 'x' }, { hostname: 'a', properties: '1', ns: 'x' }],
])('reads the host %s with the variables %j', (name, variables, expected) => {
  expect(propertiesIn(listing({ [name]: variables }))).toEqual([expected])
})

test('a host changes only its own variables and its groups', () => {
  const hostvars = { a: {}, b: { ansible_host: '10.0.0.2', db_password: 'p' } }
  const { rows, notes } = read(listing(hostvars, { web: { hosts: ['b'] } }))

  expect(rows.map(({ columns }) => columns?.toSorted())).toEqual([
    ['groups', 'hostname'],
    ['groups', 'hostname', 'ip'],
  ])
  expect(notes).toEqual([expect.stringContaining('left out: "db_password"')])
})

test('warns of an export that lacks the original names', () => {
  const { notes } = read('all:\n  hosts:\n    a: { hostname: a, rollcall____2: x }\n')

  expect(notes).toEqual([expect.stringContaining('lost their original names')])
})

test('ignores a variable hostname that several hosts share', () => {
  const shared = { hostname: 'shop.example.org' }

  expect(propertiesIn(listing({ a: shared, b: shared }))).toEqual([
    { hostname: 'a' },
    { hostname: 'b' },
  ])
})

test('lists the ancestors of the groups of a host once', () => {
  const groups = {
    all: { children: ['prod'] },
    prod: { children: ['eu', 'web'] },
    eu: { children: ['web'] },
    web: { hosts: ['a'] },
  }

  expect(propertiesIn(listing({}, groups))).toEqual([{ hostname: 'a', groups: 'web,prod,eu' }])
})

test('refuses a listing without hosts, which Ansible prints for a wrong path', () => {
  expect(() => read(listing({}, { all: { children: ['ungrouped'] } }))).toThrow('without hosts')
})

test.each([
  ['{"_meta":{"source":"cmdb"},"hostname":"a"}', { '_meta.source': 'cmdb', hostname: 'a' }],
  ['{"_meta":{"hostvars":{}},\n"resources":[{"hostname":"a"}]}', { hostname: 'a' }],
  ['all:\n  - hostname: a\n', { hostname: 'a' }],
  ['x:\n  hosts:\n# key: !vault |\nresources:\n  - hostname: a\n', { hostname: 'a' }],
])('does not take %j for an inventory', (text, expected) => {
  expect(propertiesIn(text)).toEqual([expected])
})

test.each(['- key: !vault |\n    x\n', 'all:\n  hosts:\n    a: !other x\n'])(
  'names the tag that it cannot read in %j',
  (text) => {
    expect(() => read(text)).toThrow(/!vault|!other/)
  },
)

test('reads our export back, with the original names and each machine once', () => {
  const first = { hostname: 'w[1]', ip: '10.0.0.1/24', 机房: '北京', 机柜: '07', port: '{{ x }}' }
  const second = { hostname: 'db-1', 'a b': '1', a_b: '2', ansible_user: 'x', IP: 'x' }
  const resources = [first, second, first].map((properties, at) => ({
    id: `${at}`,
    type: 'machine',
    ns: `shop/leaf-${at}`,
    revision: 1,
    properties,
  }))

  expect(propertiesIn(writeAnsible(resources, 'hostname'))).toEqual([first, second])
})

test.each([
  '[web]\nweb-[01:02]\n',
  'localhost\n',
  '# Staging\nweb-[01:02].example.org rack=r1\n',
  'web-1 ansible_host=10.0.0.1\n',
  'web-1 rack=r1 ansible_user=root\nweb-2\n',
  'all:\n  hosts:\n    web-1:\n',
  'all:\n  vars:\n    a: 1\n  hosts:\n    web-1:\n      hostname: web-1\n',
  'all:\n  hosts:\n    web-[1:2]:\n      hostname: web\n',
  'all:\n  hosts:\n    web-1:\n      hostname: web-1\n      ansible_password: p\n',
  'all:\n  hosts:\n    web-1:\n      key: !vault |\n        x\n',
  'web:\n  hosts:\n    web-1:\n      hostname: web-1\n',
  'all:\n  hosts:\n    a: { hostname: a }\nweb:\n  vars: { u: 1 }\n',
  'all:\n  hosts:\n    a: { rack: r1 }\n',
  'all:\n  hosts:\n    a: &a { hostname: a, self: *a }\n',
  'all: &all\n  children:\n    again: *all\n',
])('names the command that resolves the inventory %j', (text) => {
  expect(() => read(text)).toThrow('ansible-inventory -i FILE --list')
})

test.each([
  ['Hostname\n', {}],
  ['id,rack\n', {}],
  ['Name\n', { columns: { '#1': 'hostname' } }],
  ['Name\n', { fileName: 'a.csv' }],
  ['name\n', { known: [] }],
])('reads %j with %j as an empty table, without a warning', (text, options) => {
  expect(read(text, options)).toMatchObject({ rows: [], notes: [] })
})
