import { expect, test } from 'vitest'
import { parseRuleFile, parseRuleResource } from './parse.ts'

const FILE = `rules:
  - match: { program: [python3, 07], command: '*shop.py*', port: [8080, 8000-8099] }
    name: 1.10
    scheme: http
    tags: web
    metadata: { version: 1.10, open: no, none: '' }
    ttl: 30s
    checks:
      - tcp
      - { target: 'https:/health', interval: 1m, timeout: 500ms, failures: 3, skipVerify: true }
      - { command: [/bin/check, 07, ''], successes: 2 }
  - match: {}
    ignore: true
`

test.each([
  ['LF', FILE],
  ['CRLF', FILE.replaceAll('\n', '\r\n')],
  ['CR', FILE.replaceAll('\n', '\r')],
])('reads a file with %s, and keeps values as they are written', (_, text) => {
  expect(parseRuleFile('a.yaml', text)).toEqual([
    {
      place: 'a.yaml:2',
      isRemote: false,
      match: {
        program: ['python3', '07'],
        command: ['*shop.py*'],
        port: [
          [8080, 8080],
          [8000, 8099],
        ],
      },
      name: '1.10',
      scheme: 'http',
      tags: ['web'],
      metadata: { version: '1.10', open: 'no', none: '' },
      ttlMs: 30_000,
      checks: [
        { target: 'tcp' },
        {
          target: 'https:/health',
          intervalMs: 60_000,
          timeoutMs: 500,
          failures: 3,
          skipVerify: true,
        },
        { command: ['/bin/check', '07', ''], successes: 2 },
      ],
    },
    { place: 'a.yaml:12', isRemote: false, match: {}, ignore: true },
  ])
})

test('reads JSON that is indented with tabs', () => {
  const text = JSON.stringify({ rules: [{ match: { port: 80 }, ignore: true }] }, undefined, '\t')
  expect(parseRuleFile('a.json', text)).toMatchObject([
    { match: { port: [[80, 80]] }, ignore: true },
  ])
})

test.each([
  ['nmae: shop', 'the key "nmae"'],
  ['name: infra.machine', 'reserved'],
  ['name: my shop', '"name" must be'],
  ['name:\u00A0shop', 'no-break space'],
  ['name: null', '"name" must be'],
  ['scheme: http://', '"scheme" must be'],
  ['ttl: 30000', 'from 9s to 1440m, in ms, s or m'],
  ['ttl: 8s', 'from 9s'],
  ['tags:', '"tags" has no value'],
  [`tags: [${'a,'.repeat(33)}]`, 'at most 32'],
  ['metadata: { pid: 1 }', 'reserved'],
  ['metadata: { rollcall.checks: tcp }', 'reserved'],
  [`metadata: { a: ${'é'.repeat(512)} }`, '1024 bytes'],
  ['metadata: { a: [b] }', 'must be text'],
  ['metadata: { a: caf\uFFFD }', 'not UTF-8'],
  ['checks: /health', 'is not known'],
  ['checks: { interval: 1s }', 'either "target" or "command"'],
  ['checks: { target: tcp, command: [a] }', 'either "target" or "command"'],
  ['checks: { target: tcp, failures: 0 }', 'from 1 to 100'],
  ['checks: { command: check -v }', 'must be a list'],
  ['checks: { command: [] }', 'must be a list'],
  ['checks: { command: [a], host: b }', 'need a "target"'],
  ['ignore: yes', 'true or false'],
  ['match: {}', 'the same key twice'],
])('names the line of "%s"', (line, problem) => {
  const parse = () => parseRuleFile('a.yaml', `rules:\n  - match: { port: 80 }\n    ${line}\n`)
  expect(parse).toThrow('a problem: a.yaml:3: ')
  expect(parse).toThrow(problem)
})

test.each([
  ['', 'write "rules: []"'],
  ['rules:\n', 'write "rules: []"'],
  ['rules:\n  - ignore: true', 'needs "match"'],
  ['rules:\n  - match:\n', 'needs "match"'],
  ['rules:\n  - match:\n      port:', '"port" has no value'],
  ['rules:\n  - match: { port: 80', 'not valid YAML'],
  ['rules:\n\t- match: {}', 'tab as indent'],
  ['rules:\n  - match: { port: [] }', 'empty list'],
  ['rules:\n  - match: { port: 90-80 }', '"port" must be'],
  ['rules:\n  - match: { port: 65536 }', '"port" must be'],
  ['rules:\n  - match: { command: *shop* }', 'in quotes'],
  ['rules:\n  - { match: {}, ignore: true, name: a }', 'cannot have "name"'],
])('refuses the file %j', (text, problem) => {
  expect(() => parseRuleFile('a.yaml', text)).toThrow(problem)
})

test('reads a resource, whose structured properties are YAML', () => {
  const properties = {
    match: 'program: java\r\nport: 80',
    name: '07',
    tags: '[a, b]',
    checks: '- http:/health\n- target: http://localhost:9000/ready',
    order: '5',
    comment: 'any: [text',
  }
  expect(parseRuleResource('shop/r1', properties)).toEqual({
    place: 'shop/r1',
    isRemote: true,
    order: 5,
    match: { program: ['java'], port: [[80, 80]] },
    name: '07',
    tags: ['a', 'b'],
    checks: [{ target: 'http:/health' }, { target: 'http://localhost:9000/ready' }],
  })
})

test.each([
  [{ checks: '{ command: [/bin/true] }' }, 'cannot run a command'],
  [{ checks: 'http://192.0.2.9/health' }, 'only check its own machine'],
  [{ checks: 'tcp://localhost.example:80' }, 'only check its own machine'],
  [{ match: "{ command: '*secret*' }" }, 'cannot match by "command"'],
  [{ match: 'port: 80\rignore: true' }, 'the key "ignore"'],
  [{ port: '80' }, 'the key "port"'],
  [{ tags: '['.repeat(8_000) }, 'not valid YAML'],
  [{ comment: 'x'.repeat(8_192) }, 'more than 8192 bytes'],
])('refuses the resource %#', (properties, problem) => {
  expect(() => parseRuleResource('r', { match: '{}', ...properties })).toThrow(problem)
})
