import { describe, expect, test } from 'vitest'
import { keyFormatOf, syntaxRuleOf, type KeyFormat } from './format.ts'
import { syntaxFaultOf, syntaxRefusal } from './syntax.ts'

const STRICT = { isStrict: true }
const latin1 = (text: string) => Buffer.from(text, 'latin1')
const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')

test.each([
  ['config/web.JSON', undefined, 'json'],
  ['config/web.yml', undefined, 'yaml'],
  ['config/web.toml', '42', 'toml'],
  ['config/web', '3', undefined],
  ['config/web.json', '3', 'json'],
  ['config/web.html', undefined, undefined],
  ['config/a.json/', undefined, undefined],
  ['nacos/dev/G/orders', '3', 'yaml'],
  ['nacos/dev/G/orders.json', '3', 'yaml'],
  ['nacos/dev/G/orders.xml', '1', 'xml'],
  ['nacos/dev/G/orders', '1', undefined],
])('%s with the flags %s has the format %s', (key, flags, format) => {
  expect(keyFormatOf(key, flags)).toBe(format)
})

const SPRING = `spring:
  application:
    name: @project.artifactId@
  datasource:
    url: \${DB_URL:jdbc:mysql://\${DB_HOST:db-7}:3306/orders}
hosts: [first, "\${SECOND}", @third@]
mail: ops@example.com, dev@example.com
base: &base { size: 1 }
pool:
  <<: *base
  <<: *base
  tag: !!str 1
---
spring.config.activate.on-profile: prod
base: 2
`

const VALID = {
  json: '{\n  "city": "Köln",\n  "big": 123456789012345678901234567890\n}\n',
  yaml: SPRING,
  properties:
    'a=1\n# C:\\users\n ! \\u\npath=C:\\\\users\ncity=K\\u00f6ln\nlong=a\\\n  b\nalone\n\\U=1',
  xml: '<?xml version="1.0" encoding="UTF-8"?>\n<a b="${c}">\n  <!-- Köln -->\n</a>\n',
  toml: '[db]\nid = 9223372036854775807\ntext = """\nKöln\n"""\n',
} as const

describe.each(Object.entries(VALID))('%s', (name, text) => {
  const format = name as KeyFormat

  test.each([
    ['as it is', text],
    ['with a byte-order mark', `\uFEFF${text}`],
    ['with the line ends of Windows', text.replaceAll('\n', '\r\n')],
    ['with the line ends of old Macs', text.replaceAll('\n', '\r')],
  ])('is valid %s', (_, saved) => {
    expect(syntaxFaultOf(format, saved)).toBeUndefined()
    expect(syntaxFaultOf(format, Buffer.from(saved))).toBeUndefined()
  })

  test('is refused in UTF-16, which clients would read as UTF-8', () => {
    expect(syntaxFaultOf(format, utf16(text))).toMatchObject({
      line: 1,
      reason: expect.stringContaining('UTF-8'),
    })
  })
})

test.each([
  ['yaml', ''],
  ['properties', ''],
  ['toml', ''],
  ['yaml', Buffer.from('a: \uFFFD')],
  ['yaml', 'map:\n  [a.b]: 1\n  [/**]: 2\n'],
  ['yaml', 'open: [\n"/a",\n"/b"\n]\n'],
  ['yaml', 'a:\n  key: "-----BEGIN\nabc\n-----END"#why\n'],
  ['yaml', 'a: ["${first:${second}}", "\uFFFD"]'],
  ['xml', latin1('<?xml version="1.0" encoding = "ISO-8859-1"?><a>Köln</a>')],
  ['properties', latin1('city=Köln')],
  ['xml', latin1('<?xml version="1.0" encoding=\'ISO-8859-1\'?><a>Köln</a>')],
  ['xml', Buffer.from('<?xml version="1.0" encoding="utf-16"?><a>Köln</a>')],
  ['xml', '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'],
] as const)('%s: %j is valid', (format, value) => {
  expect(syntaxFaultOf(format, value)).toBeUndefined()
})

test.each([
  ['json', '', '1:1 expected a value'],
  ['json', '{\r\n  "a": 1,\r\n}', '3:1 expected a name in double quotes'],
  ['json', '\uFEFF{"port": ${PORT}}', '1:10 expected a value'],
  ['json', latin1('{\n"a": "Köln"}'), '2:8 the bytes are not UTF-8 text'],
  ['yaml', 'a:\n\tb: 1', '2:1 a tab is not allowed here'],
  ['yaml', 'a: 1\n---\nb: c: d', '3:5 the indentation is wrong, or the value needs quotes'],
  ['yaml', 'a: ${B:c: d}', '1:9 the indentation is wrong'],
  ['yaml', 'a: 1\nb: [', '2:5 unexpected end of the stream'],
  ['yaml', 'a: @b', '1:4 a value that starts with @ needs quotes'],
  ['yaml', 'a:\n  b: 1\n  "b": 2\nc: !d e', '3:3 the key is repeated'],
  ['yaml', 'include: *.xml', '1:15 a value that starts with * needs quotes'],
  ['yaml', 'a: &b 1\n---\nc: *b', '3:6 a value that starts with * needs quotes'],
  ['yaml', latin1('a: 1\n# Köln'), '2:4 the bytes are not UTF-8 text'],
  ['properties', 'a=1\rpath=C:\\users', '2:8 \\u needs four hexadecimal digits'],
  ['properties', 'url=#a\\uab', '1:7 \\u needs four hexadecimal digits'],
  ['json', '{"a": \uFEFF1}', '1:7 expected a value'],
  ['xml', '<a>\n  <b>\n</a>', '3:1 missing end tag for element b'],
  ['xml', '<a>&nbsp;</a>', "1:4 named entity isn't defined"],
  ['xml', '<a>'.repeat(100_000), '1:1 it is nested too deeply'],
  ['toml', 'a = 1\na = 2', '2:1 trying to redefine an already defined table or value'],
  ['toml', `a = ${'['.repeat(2_000)}`, '1:1005 document contains excessively nested'],
] as const)('%s: fault %#', (format, value, expected) => {
  const { line, column, reason } = syntaxFaultOf(format, value) ?? {}
  expect(`${line}:${column} ${reason}`.slice(0, expected.length)).toBe(expected)
  expect(reason).toMatch(/^[^\n]+[^.]$/)
})

test.each([
  ['json', '{"password": "hunter2" "hunter2"}'],
  ['yaml', 'password: |hunter2\n  a'],
  ['yaml', '"a"\nhunter2'],
  ['yaml', 'password: *hunter2'],
  ['yaml', 'password: !hunter2'],
  ['yaml', 'password: !hunter2^'],
  ['yaml', 'password: !hunter2!a'],
  ['xml', '<a>&hunter2;</a>'],
  ['toml', 'password = hunter2'],
] as const)('%s: the reason for %j quotes no value', (format, value) => {
  expect(syntaxFaultOf(format, value)?.reason).toMatch(/^(?!.*hunter2)/s)
})

test.each([
  ['yaml', 'bucket: !Ref Bucket'],
  ['yaml', 'rules:\n- !SHARDING\n  tables: {}'],
  ['yaml', 'a: 1\n\t\nb:\t2'],
  ['yaml', 'version: @project.version@'],
  ['yaml', '1: @project.version@\n"1": b'],
  ['yaml', 'hosts: [${HOST}, http://a?b, ::1]'],
  ['yaml', 'pages:\n- 404: a\n  on: b'],
  ['yaml', 'on: a\nyes: b'],
  ['yaml', 'a: "\\/"'],
  ['yaml', 'a: &b.c 1'],
  ['yaml', 'a: 1\n...\nb: 2'],
  ['yaml', `a: ${'['.repeat(60)}${']'.repeat(60)}`],
  ['properties', '# \\users'],
  ['properties', '\uFEFF# C:\\users'],
] as const)('%s: only a strict rule refuses %j', (format, value) => {
  expect(syntaxFaultOf(format, value)).toBeUndefined()
  expect(syntaxFaultOf(format, value, STRICT)).toMatchObject({ isSpringOnly: true })
})

test.each([
  ['yaml', '1: a\n"1": b'],
  ['yaml', 'a:\n|\n b'],
  ['properties', '\\# C:\\users'],
  ['json', '{}'],
] as const)('%s: every rule accepts %j', (format, value) => {
  expect(syntaxFaultOf(format, value)).toBeUndefined()
  expect(syntaxFaultOf(format, value, STRICT)).toBeUndefined()
})

test.each([
  ['yaml', 'a: !Ref b\npassword: !Qaz2wsx'],
  ['yaml', 'a: !Ref b\na: 2'],
  ['properties', '# \\users\na=\\users'],
  ['toml', '\nversion = @project.version@'],
] as const)('%s: every rule reports the second line of %j', (format, value) => {
  expect(syntaxFaultOf(format, value)).toMatchObject({ line: 2 })
  expect(syntaxFaultOf(format, value, STRICT)).toEqual(syntaxFaultOf(format, value))
})

test('the refusal of a tag names the strict rule, and advises no quotes', () => {
  const fault = syntaxFaultOf('yaml', 'a: !Ref b', STRICT)
  const message = fault && syntaxRefusal('a.yml', 'yaml', fault).message
  expect(message).toMatch(/for Spring Boot in line 1, column 4: .* strict syntax rule/)
  expect(message).not.toContain('quotes')
})

test('of the rules that cover a key, a strict one decides', () => {
  const rules = { prefixes: ['', 'a/', 'a/b/'], strictPrefixes: ['a/'] }
  expect(syntaxRuleOf(rules, 'a/b/c')).toEqual({ prefix: 'a/', isStrict: true })
  expect(syntaxRuleOf(rules, 'b')).toEqual({ prefix: '', isStrict: false })
  expect(syntaxRuleOf({ prefixes: ['a/'] }, 'b')).toBeUndefined()
})

test('for Spring, a comment in properties cannot follow a byte-order mark', () => {
  for (const value of ['\uFEFF# C:\\users', Buffer.from('\uFEFF# C:\\users')])
    expect(syntaxFaultOf('properties', value, STRICT)).toMatchObject({ line: 1, column: 6 })
})

test('a reason is short and whole', () => {
  expect(syntaxFaultOf('xml', `<${'a'.repeat(999)}>`)?.reason).toHaveLength(200)
  expect(syntaxFaultOf('xml', '<a>')?.reason).toBe('missing end tag for element a')
})

test('a refusal names the key and the place', () => {
  expect(syntaxRefusal('a.yml', 'yaml', { line: 2, column: 3, reason: 'why' })).toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining('"a.yml" is not valid YAML in line 2, column 3: why.'),
    details: { key: 'a.yml', format: 'yaml', line: 2, column: 3 },
  })
})
