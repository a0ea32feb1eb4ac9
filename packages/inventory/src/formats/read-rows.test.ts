import { describe, expect, test } from 'vitest'
import { readRows, type ReadRowsOptions } from './read-rows.ts'

type Options = Partial<ReadRowsOptions>

const read = (text: string, options: Options = {}) =>
  readRows(new TextEncoder().encode(text), { name: 'The file', known: ['hostname'], ...options })
const propertiesOf = (text: string, options?: Options) =>
  read(text, options).rows.map(({ properties }) => properties)

const TWO = [
  { hostname: 'a', rack: '07' },
  { hostname: 'b', rack: '1.10' },
]

test.each([
  ['commas', 'hostname,rack\na,07\nb,1.10'],
  ['semicolons', 'hostname;rack\r\na;07\r\nb;1.10\r\n'],
  ['tabs', '\uFEFFhostname\track\ra\t07\rb\t1.10\r'],
  ['a line for Excel', 'sep=:\nhostname:rack\na:07\nb:1.10\n'],
  ['a title', 'Site: Köln, hall 2, row 3\n\nhostname;rack\na;07\nb;1.10\n'],
  ['empty rows and columns', ',,,\n,hostname,,rack\n\n,a,,07\n,,,\n,b,,1.10\n'],
  ['trailing delimiters', 'hostname,rack\na,07,\nb,1.10,\n'],
  ['padding and another case', ' HostName , rack\na , "07"\nb,  1.10 \n'],
  ['a repeated header', 'hostname,rack\na,07\n\uFEFFhostname,rack\nb,1.10\n'],
  ['mixed line ends', 'hostname,rack\r\na,"07"\nb,1.10\r\n\u001A'],
  ['formulas that keep text', 'hostname,rack\na,="07"\nb,"=""1.10"""\n'],
  [
    'flat JSON',
    '[{"hostname":"a","rack":"07","x":null},{"Hostname":null,"hostname":"b","rack":1.10}]',
  ],
  [
    'a page of an API',
    '{"count":2,"results":[{"hostname":"a","rack":"07"},{"hostname":"b","rack":1.10}]}',
  ],
  ['JSON Lines', '{"hostname":"a","rack":"07"}\r\n\r\n{"properties":{"hostname":"b","rack":1.10}}'],
  ['YAML', '# ours\n- hostname: a\n  rack: 07\n  x: ~\n- {hostname: b, rack: 1.10, x: }\n'],
  [
    'YAML below a name',
    'machines:\n  - &a\n    hostname: a\n    rack: 07\n  - <<: *a\n    hostname: b\n    rack: 1.10\n',
  ],
  ['YAML documents', 'hostname: a\nrack: 07\n---\nhostname: b\nrack: 1.10\n---\n'],
])('reads a file with %s', (_, text) => {
  expect(propertiesOf(text)).toEqual(TWO)
})

test.each<[string, RegExp, Options?]>([
  [' \n', /is empty/],
  ['hostname,a\nx,1\ny,"2\nz,3\n', /row 3: a cell starts with a quote/],
  ['hostname,a\nx,"1"2\n', /row 2: a cell starts with a quote/],
  ['hostname,a,b\nx,1,\ny,1,5,\n', /row 3: it has 4 cells, but the header in row 1 has 3/],
  ['hostname,a\n"x\ny",1\nTotal: 1\n', /row 3: it has 1 cell,/],
  ['hostname,a,a\nx,1,2\n', /columns 2 and 3 are both "a".*--map "#3=NAME"/],
  [',hostname\n0,x\n', /row 2: column 1 has a value, but no header/],
  ['a,b;c\n1,2;3\n', /at "," or at ";".*--delimiter/],
  [
    'hostname\nx\n',
    /no column "Name" to map. It has "hostname"/,
    { columns: { Name: 'hostname' } },
  ],
  ['hostname,__proto__\nx,1\n', /cannot be called "__proto__"/],
  ['[{"__proto__":"x"}]', /cannot be called "__proto__"/],
  ['- __proto__: x\n', /cannot be called "__proto__"/],
  ['[{"a":1},\n{"a":1,"a":2}]', /"a" twice in one object, in line 2/],
  ['[{"a":1},\n{"a":x}]', /not JSON.* line 2/],
  ['{"a":1}\n\n{"a":x}\n', /not JSON.* line 3/],
  ['[{"a":1},7]', /row 2: a resource must be an object/],
  ['[{"a.b":1,"a":{"b":2}}]', /row 1: it has two values for "a.b"/],
  ['- a: 1\n- a: 1\n  a: 2\n', /not valid YAML in line 3/],
  ['- a: !vault x\n', /not valid YAML in line 1/],
  ['- &a\n  b: *a\n', /row 1: it has more than/],
  ['all:\n  name: a\n', /must hold a list/],
  ['# ours\n[web]\nweb-[01:02]\n', /INI.*ansible-inventory/],
])('refuses %j', (text, message, options) => {
  expect(() => read(text, options)).toThrow(message)
})

describe('a table', () => {
  test('keeps what is in quotes, and numbers rows as a spreadsheet does', () => {
    const { rows, columns, notes } = read('Ours\nhostname,a,b\n\nx," 1,\r\n""2""",\ny,19" wide,\n')
    expect(rows).toEqual([
      { number: 4, properties: { hostname: 'x', a: ' 1,\r\n"2"' } },
      { number: 5, properties: { hostname: 'y', a: '19" wide' } },
    ])
    expect(columns).toEqual(['hostname', 'a', 'b'])
    expect(notes).toEqual(['Row 2 is the header; the rows above it were skipped.'])
  })

  test('skips a last row of totals with a note, but no resource with that name', () => {
    const { rows, notes } = read('hostname,site,price\na,x,1.10\nTotal,,1.10\n')
    expect([rows.length, notes]).toEqual([1, ['Row 3 has totals, and was skipped.']])
    expect(propertiesOf('hostname,site,price\na,x,1\nTotal,y,2\n')).toHaveLength(2)
  })

  test('does not take a row of data for the header', () => {
    expect(propertiesOf('a,b\n1,hostname\n')).toEqual([{ a: '1', b: 'hostname' }])
  })

  test('maps columns by name or position, and drops them', () => {
    const columns = { name: 'hostname', '#3': 'b', '#4': '', ID: 'id' }
    expect(read('Name,a,a,,ID\nx,1,2,3,4\n', { columns }).rows).toEqual([
      { number: 2, id: '4', properties: { hostname: 'x', a: '1', b: '2' } },
    ])
  })

  test('takes "ID" for the id only beside a namespace', () => {
    expect(read('ID,a\n7,x\n').rows).toEqual([{ number: 2, properties: { ID: '7', a: 'x' } }])
    expect(read('ID,NS,a\n7,p,x\n').rows).toEqual([
      { number: 2, id: '7', ns: 'p', properties: { a: 'x' } },
    ])
  })

  test('reports stray quotes that have joined rows', () => {
    expect(read('hostname,a\nx,"1\ny,19"\n').notes).toEqual([
      expect.stringContaining('row 2 has lines'),
    ])
  })
})

test('reads the output of a list, with long numbers and nested values', () => {
  const properties =
    '{"id":12345678901234567890,"on":true,"e":"","site":{"name":"1 \\"2\\""},"tags":[1e3]}'
  const { rows, notes } = read(
    `{"resources":[{"id":"x","ns":"p","type":"t","revision":3,"properties":${properties}}]}`,
  )
  const expected = {
    id: '12345678901234567890',
    on: 'true',
    e: '',
    'site.name': '1 "2"',
    'tags.0': '1e3',
  }
  expect([rows, notes]).toEqual([[{ number: 1, id: 'x', ns: 'p', properties: expected }], []])
  expect(propertiesOf('- a: no\n  b: [1, 2]\n', { columns: { b: '' } })).toEqual([{ a: 'no' }])
})

test('takes the format from the option, then from the name', () => {
  expect(propertiesOf('[a]\n1\n', { fileName: 'x.CSV' })).toEqual([{ '[a]': '1' }])
  expect(propertiesOf('a,b\n1,2\n', { fileName: 'x.json', format: 'tsv' })).toEqual([
    { 'a,b': '1,2' },
  ])
})

test.each([
  ['IP,Ip\n1,2\n', {}, [{ IP: '1', Ip: '2' }]],
  ['[{"IP":1,"addr":2}]', { addr: 'ip' }, [{ IP: '1', ip: '2' }]],
  ['[{"IP":1},{"addr":2},{"Ip":3}]', { addr: 'ip' }, [{ ip: '1' }, { ip: '2' }, { ip: '3' }]],
])('keeps the spelling of a column only if its row has a rival: %j', (text, columns, expected) => {
  const { rows } = readRows(new TextEncoder().encode(text), {
    name: 'The file',
    known: ['ip'],
    columns,
  })

  expect(rows.map(({ properties }) => properties)).toEqual(expected)
})
