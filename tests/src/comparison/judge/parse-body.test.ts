import { expect, test } from 'vitest'
import { parseBody } from './parse-body.ts'

test('parses the attributes, texts and repeated elements of XML', () => {
  const xml =
    '<?xml version="1.0"?>\n<app>\n <port enabled="true">80</port><tag/><tag>b</tag></app>'
  expect(parseBody(xml, 'application/xml')).toEqual({
    app: [{ port: [{ '@enabled': 'true', '#text': '80' }], tag: [{}, { '#text': 'b' }] }],
  })
})

test('parses JSON, lines of JSON, and the data of events', () => {
  expect(parseBody('{"a":1}', 'application/problem+json')).toEqual({ a: 1 })
  expect(parseBody('1\n2\n', 'application/x-ndjson')).toEqual([1, 2])
  expect(parseBody('event: up\ndata: [1]\n\n', 'text/event-stream')).toEqual([
    { event: 'up', id: null, data: [1] },
  ])
})

test('keeps only the names and types of metrics', () => {
  const text = '# HELP calls All calls.\n# TYPE calls counter\ncalls 7\n'
  expect(parseBody(text, 'text/plain')).toEqual({ calls: 'counter' })
})

test('keeps invalid JSON and other formats as text', () => {
  expect(parseBody('{"a":', 'application/json')).toBe('{"a":')
  expect(parseBody('1', 'text/plain')).toBe('1')
})
