import { expect, test } from 'vitest'
import { readRows } from './read-rows.ts'
import { writeAnsible } from './write-ansible.ts'

const read = (text: string) =>
  readRows(new TextEncoder().encode(text), { name: 'The file', known: ['hostname', 'ip'] })
const propertiesIn = (text: string) => read(text).rows.map(({ properties }) => properties)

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
    'Passwords and vault values were left out: "ansible_password", "db_password", "key", "adminPwd", "dsn".',
  ])
})

test('reads our export back, with the original names and each machine once', () => {
  const first = { hostname: 'w[1]', ip: '10.0.0.1/24', 机房: '北京', 机柜: '07', port: '{{ x }}' }
  const second = { hostname: 'db-1', 'a b': '1', a_b: '2', ansible_user: 'x' }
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
  'web-1 ansible_host=10.0.0.1\n',
  'web-1 rack=r1 ansible_user=root\nweb-2\n',
  'all:\n  hosts:\n    web-1:\n',
  'all:\n  vars:\n    a: 1\n  hosts:\n    web-1:\n      hostname: web-1\n',
  'all:\n  hosts:\n    web-[1:2]:\n      hostname: web\n',
  'all:\n  hosts:\n    web-1:\n      hostname: web-1\n      ansible_password: p\n',
  'all:\n  hosts:\n    web-1:\n      key: !vault |\n        x\n',
  'web:\n  hosts:\n    web-1:\n      hostname: web-1\n',
])('names the command that resolves the inventory %j', (text) => {
  expect(() => read(text)).toThrow('ansible-inventory -i FILE --list')
})

test('says that a single name was read as the header', () => {
  expect(read('localhost\n').notes).toEqual([expect.stringContaining('"localhost" was read')])
  expect(read('hostname,ip\n').notes).toEqual([])
})
