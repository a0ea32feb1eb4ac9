import { expect, test } from 'vitest'
import { formatOfContent, formatOfName, isJsonLines, type DetectOptions } from './detect-format.ts'

const name = 'The file'
const MACHINES = { known: ['hostname', 'ip'] }
const detect = (text: string, options: Partial<DetectOptions> = {}) =>
  formatOfContent(text, { name, ...options })

test.each([
  ['a.CSV', 'csv'],
  ['a.json.tsv', 'tsv'],
  ['a.ndjson', 'jsonl'],
  ['a.yml', 'yaml'],
  ['a.csv.bak', undefined],
  ['a.csv/hosts', undefined],
  ['csv', undefined],
  ['a.constructor', undefined],
  [undefined, undefined],
])('the file name %s stands for the format %s', (fileName, format) => {
  expect(formatOfName(fileName)).toBe(format)
})

test.each([
  ['', 'csv'],
  ['hostname,ip\nweb,10.0.0.1', 'csv'],
  ['Site: Köln\nhostname,ip', 'csv'],
  ['-5,7', 'csv'],
  ['web:80', 'csv'],
  [';ip\n- a', 'csv'],
  ['\n  {"a": 1}', 'json'],
  ['[1]', 'json'],
  ['[null]', 'json'],
  ['---', 'yaml'],
  ['%YAML 1.2', 'yaml'],
  ['# hosts\r; comment\r- a', 'yaml'],
  ['hostname: web', 'yaml'],
  ['hostname: web\nip: 10.0.0.1', 'yaml'],
  ['resources:\n  - id: a', 'yaml'],
])('the content %j is %s', (text, format) => {
  expect(detect(text)).toBe(format)
})

test('a delimiter makes any content CSV', () => {
  expect(detect('[web]', { delimiter: ';', fileName: 'a.ini' })).toBe('csv')
})

test('XML is refused with the name of the file', () => {
  expect(() => detect('<?xml version="1.0"?>')).toThrow('The file looks like XML or HTML.')
})

test.each<[string, Partial<DetectOptions>]>([
  ['a,b', { fileName: 'hosts.INI' }],
  ['web-1\n[db:children]\ndb-1', {}],
  ['web[1:3] rack=r7 ansible_host=10.0.0.1\nweb-4', {}],
  ['web-1', MACHINES],
  ['web-1 rack=r7', MACHINES],
])('%j with %j is refused as an INI inventory', (text, options) => {
  expect(() => detect(text, options)).toThrow('The file looks like an Ansible inventory')
})

test.each<[string, Partial<DetectOptions>]>([
  ['Hostname', MACHINES],
  ['server\nweb-1', MACHINES],
  ['server', { ...MACHINES, columns: { '#1': 'hostname' } }],
  ['server', { known: ['name'] }],
])('the single word in %j with %j is the header of a table', (text, options) => {
  expect(detect(text, options)).toBe('csv')
})

test('only the first 64 KiB are examined', () => {
  const endingAt = (length: number) => '\n[web]'.padStart(length, 'a,')
  expect(() => detect(endingAt(65_536))).toThrow('Ansible')
  expect(detect(endingAt(65_537))).toBe('csv')
})

test.each([
  ['{"a":1}\r\n {"a":2}', true],
  ['{"a":1}\n\n{"a":2}\n', true],
  ['{"hostname":"web"}', true],
  ['{"hostname":"web","tags":[]}', true],
  ['', false],
  ['[{"a":1}]', false],
  ['{\n"a":1}', false],
  ['{"a":{}\n,"b":1}', false],
  ['{"resources":[]}', false],
  ['{"count":0,"results":[]}', false],
  ['{"_meta":{"hostvars":{}}}', false],
])('%j is JSON Lines: %s', (text, expected) => {
  expect(isJsonLines(text, name)).toBe(expected)
})
