import { escapeName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { nameOf } from '../names.ts'
import { resourceOf } from '../testing/resources.ts'
import { rowForEachMachine } from './machine-rows.ts'
import { filterRows, meaningOf, parseFilter, pastedList } from './row-filter.ts'

const ROWS = [
  resourceOf('X1', { rack: 'R7', owner: 'Ann Lee', url: '/?a=b' }),
  resourceOf('X2', { rack: 'r70', 机房: '北京 一区', URL: 'other' }, { ns: 'shop/db' }),
  resourceOf('X3', { rack: 'br7', owner: '' }, { incomplete: [] }),
]

test('finds a resource by a part of its id, unless the part is short enough to match by chance', () => {
  const rows = [resourceOf('7F3A90C2-51be', {}), ...ROWS]
  const find = (typed: string) => filterRows(rows, parseFilter(typed, rows))
  expect([find('7f3a90c2'), find('7f3a90c')]).toEqual([[rows[0]], []])
})

test.each([
  ['7f3a', 'web-1', 'Rows where the id contains “7f3a”.'],
  ['web C2-51', 'web-1', 'Rows where the id contains “c2-51”, and any value contains “web”.'],
  ['7f3a90c2-51be-4db0-8000-00000000dead', 'web-1', ''],
  ['db', 'db-12', ''],
  ['dead', 'db-12', ''],
  ['m12', 'app', ''],
  ['12', 'db-12 app', ''],
])('among the ids of machines, the filter %j finds %j', (typed, hostnames, meaning) => {
  const rows = rowForEachMachine([
    resourceOf('7F3A90C2-51be-4db0-8000-00000000dead', { hostname: 'web-1' }),
    resourceOf('a', { hostname: 'db-12', status: 'dead' }),
    resourceOf('m123', { hostname: 'app' }),
  ])
  const filter = parseFilter(typed, rows)
  const found = filterRows(rows, filter).map(nameOf)
  expect([found.join(' '), meaningOf(filter)]).toEqual([hostnames, meaning])
})

test.each([
  'dead',
  'web-1 dead',
  'web-1 no agent',
  'web-1 "no agent"',
  'web-1 incomplete',
  'web-1 online',
  'web-1 offline',
])('the filter %j finds nothing if no machine has that state', (typed) => {
  const id = '7f3a90c2-51be-4db0-8000-00000000dead'
  const rows = rowForEachMachine([resourceOf(id, { hostname: 'web-1' })])
  expect(filterRows(rows, parseFilter(typed, rows))).toEqual([])
})

test.each(['"port":80', '订单'])(
  'the word %j finds a value with quotes or an escaped name',
  (typed) => {
    const rows = [resourceOf('a', { json: '{"port":80}', service: escapeName('订单') })]
    expect(filterRows(rows, parseFilter(typed, rows))).toEqual(rows)
  },
)

test.each([
  ['', 'X1 X2 X3'],
  ['r7', 'X1 X2 X3'],
  ['rack=r7', 'X1'],
  ['Rack=R7', 'X1'],
  ['rack!=r7', 'X2 X3'],
  ['rack^=r7', 'X1 X2'],
  ['rack*=70', 'X2'],
  ['owner=', 'X2 X3'],
  ['owner!=', 'X1'],
  ['onwer!=ann', ''],
  ['owner= rack^=r', 'X2'],
  ['owner="ann lee" pool', 'X1'],
  ['owner="ann lee', 'X1'],
  ['"owner=ann lee"', 'X1'],
  ['owner!=Ann Lee', 'X2 X3'],
  ['owner!=Ann Lee shop', 'X2'],
  ['owner^=ann l rack=r7', 'X1'],
  ['owner!="Ann" Lee', 'X1'],
  ['owner="Ann Lee" "pool"', 'X1'],
  ['rack!=r7 shop', 'X2'],
  ['rack=r7,r70', 'X1 X2'],
  ['rack=r9, r7，br7 pool', 'X1 X3'],
  ['rack=r7, rack!=r7', ''],
  ['rack=r7,', 'X1'],
  ['rack="r7,r70"', ''],
  ['rack!=r7,r70', 'X3'],
  ['rack^=b,r70', 'X2 X3'],
  ['owner!=Bob,Ann Lee', 'X2 X3'],
  ['owner=Ann Lee,Bob', 'X1'],
  ['owner="Bob Ray","Ann Lee"', 'X1'],
  ['机房＝“北京 一区”\u3000r7', 'X2'],
  ['url=/?a=b', 'X1'],
  ['a=b', 'X1'],
  ['SHOP r7', 'X2'],
  ['incomplete', 'X3'],
  ['x2', 'X2'],
  ['x', ''],
])('the filter %j finds %j', (typed, ids) => {
  const found = filterRows(ROWS, parseFilter(typed, ROWS))
  expect(found.map(({ id }) => id).join(' ')).toBe(ids)
})

const HOSTS = [
  resourceOf('a', { hostname: 'web-1', ip: '10.0.0.1,10.0.0.2', rack: 'r7' }),
  resourceOf('b', { hostname: 'web-10', ip: '10.0.0.1', status: 'dead' }),
  resourceOf('c', { hostname: 'db-1', rack: 'r8' }),
]

test.each([
  ['status=unknown', 'a c', []],
  ['status!=unknown', 'b', []],
  ['status=', 'a c', []],
  ['status!=', 'b', []],
  ['unknown', 'a c', []],
  ['ip=10.0.0.1,10.0.0.2', 'a', []],
  ['WEB-1 db-1 Gone-1', 'a c', ['Gone-1']],
  ['web-1, web-10;gone', 'a b', ['gone']],
  ['web-1 gone', 'a', ['gone']],
  ['db-1 failing', '', []],
  ['web-1 db-1 rack=r8', 'c', []],
  ['hostname=x,y', '', ['x', 'y']],
  ['web-1 r7', 'a', []],
  ['web-1 r8', '', []],
  ['web-1', 'a b', []],
])('among machines, the filter %j finds %j and misses %j', (typed, ids, missing) => {
  const filter = parseFilter(typed, HOSTS)
  const found = filterRows(HOSTS, filter).map(({ id }) => id)
  expect([found.join(' '), filter.missing]).toEqual([ids, missing])
})

test.each([
  ['r7', ''],
  ['r7 pool', 'Rows where any value contains “r7”, and any value contains “pool”.'],
  ['Owner!=Ann Lee rack=r7,r8', 'Rows where owner is not “Ann Lee”, and rack is “r7” or “r8”.'],
  ['owner= rack=1,2,3,4,5,6', 'Rows where owner is empty, and rack is one of 6 values.'],
  ['onwer=ann', 'Rows where any value contains “onwer=ann”.'],
])('the filter %j is explained as %j', (typed, meaning) => {
  expect(meaningOf(parseFilter(typed, ROWS))).toBe(meaning)
})

const SHOP = [
  { hostname: 'web-1', owner: 'Ann Lee', rack: 'r7' },
  { hostname: 'web-100', owner: 'Bob Lee', rack: 'r8' },
  { hostname: 'backup-db', role: 'db', rack: 'r9' },
  { hostname: 'db-4', role: 'db backup' },
  { hostname: 'jenkins' },
  { hostname: 'gitlab' },
  { hostname: 'runner', note: 'for jenkins and gitlab', ip: '10.0.0.1,10.0.0.2' },
].map((properties) => resourceOf(properties.hostname, properties))

test.each([
  ['web-1 web-10', 'web-1', ['web-10']],
  ['web-1 web-100', 'web-1 web-100', []],
  ['web-10, web-100', 'web-100', ['web-10']],
  ['web,db', '', ['web', 'db']],
  ['gone-1 gone-2', '', ['gone-1', 'gone-2']],
  ['web web-1', 'web-1 web-100', []],
  ['10.0.0.1,10.0.0.2', 'runner', []],
  ['jenkins gitlab', 'runner', []],
  ['jenkins,gitlab', 'jenkins gitlab', []],
  ['role=db backup', 'backup-db', []],
  ['role=db backup rack!=r7', 'backup-db', []],
  ['role="db backup"', 'db-4', []],
  ['rack^=r owner!=Cy Lee', 'web-1 web-100 backup-db', ['Cy Lee']],
  ['rack^=r owner!=Lee Ann', 'web-1 web-100 backup-db', ['Lee Ann']],
  ['owner!=Cy Lee web', 'web-1 web-100', ['Cy Lee']],
  ['status!=dead web', 'web-1 web-100', ['dead']],
  ['rack^=r rack!=r7;r8', 'backup-db', []],
  ['rack^=r rack!=r7、r8', 'backup-db', []],
  ['web rack!=r77', 'web-1 web-100', ['r77']],
])('in a shop, the filter %j finds %j and misses %j', (typed, ids, missing) => {
  const filter = parseFilter(typed, SHOP)
  const found = filterRows(SHOP, filter).map(({ id }) => id)
  expect([found.join(' '), filter.missing]).toEqual([ids, missing])
})

test('a word that directly follows an exclusion gets a caution', () => {
  const cautionsOf = (typed: string): readonly string[] => parseFilter(typed, SHOP).cautions
  expect(cautionsOf('rack!=r7 r8')).toEqual([
    'The filter searches for “r8”, and does not exclude it. For one value, write rack!="r7 r8". For two values, write rack!="r7","r8".',
  ])
  expect(cautionsOf('owner!=Cy Ray')).toHaveLength(1)
  expect(['r8 rack!=r7', 'owner!=Ann Lee', 'rack=r7 web'].flatMap(cautionsOf)).toEqual([])
})

test.each([
  ['a\r\nb\r\n', '', 'hostname=a,b'],
  ['a b\nc', 'rack=r7', ' hostname=a,b,c'],
  ['Ann Lee\nBob', 'owner!=', '"Ann Lee",Bob'],
  ['b\nc', 'hostname=a,', 'b,c'],
  ['a b\n', '', undefined],
  ['rack=r7\nweb', '', undefined],
])('pasting %j after %j inserts %j', (pasted, before, inserted) => {
  expect(pastedList(pasted, before)).toBe(inserted)
})
