/**
 * Compares what strict clients depend on besides the values: the spelling of headers, the JSON type
 * of each field, and whether a number fits 32 bits. The constants list the differences that
 * `docs/reference/consul.md` describes.
 *
 * @module
 */

import { once } from 'node:events'
import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test } from 'vitest'
import { startPair } from './pair.ts'

const OMITTED_HEADERS = new Set(['X-Consul-Effective-Consistency'])
const WIDE_NUMBERS = /\.(?:Create|Modify)Index$/
/** Fields that describe Consul's own servers and their gossip. */
const OMITTED_FIELDS =
  /^\.(?:DebugConfig\.|Coord|Stats\.)|\.Tags\.|consul-network-segment|^\.consul$/

const pair = await startPair()
afterAll(() => pair[Symbol.asyncDispose]())

/** Yields the place and the type of each value. A list is represented by its first item. */
function* typesIn(value: unknown, place: string): Generator<[string, string]> {
  if (OMITTED_FIELDS.test(place)) return
  yield [`body${place}`, typeOf(value, place)]
  if (typeof value !== 'object' || value === null) return
  const fields = Object.entries(Array.isArray(value) ? value.slice(0, 1) : value)
  for (const [name, inner] of fields) yield* typesIn(inner, `${place}.${name}`)
}

function typeOf(value: unknown, place: string): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'list'
  if (typeof value !== 'number' || !Number.isInteger(value)) return typeof value
  return Math.abs(value) >= 2 ** 31 || WIDE_NUMBERS.test(place) ? 'int64' : 'int32'
}

async function formOf(url: string, line: string, body: unknown): Promise<Record<string, unknown>> {
  const [method, path] = line.split(' ')
  const sent = request(`${url}/v1/${path}`, { method, agent: false }).end(JSON.stringify(body))
  const [answer] = (await once(sent, 'response')) as [IncomingMessage]
  const content = await text(answer)
  const type = answer.headers['content-type']
  const names = answer.rawHeaders.filter(
    (name) => /^x-consul-/i.test(name) && !OMITTED_HEADERS.has(name),
  )
  const types = type?.includes('json') === true ? typesIn(JSON.parse(content), '') : []
  return {
    status: answer.statusCode,
    type,
    ...Object.fromEntries(names.map((name) => [name, true])),
    ...Object.fromEntries(types),
  }
}

const FACTS = { Address: '127.0.0.9', Port: 80, Tags: ['v1'], Meta: { team: 'pay' } }
const CALLS: [string, unknown?][] = [
  ['PUT agent/service/register', { Name: 'web', ...FACTS, Check: { TTL: '10m' } }],
  ['PUT agent/check/pass/service:web'],
  [
    'PUT catalog/register',
    {
      Node: '0',
      SkipNodeUpdate: true,
      Service: { Service: 'db', ...FACTS },
      Check: { Name: 'ping' },
    },
  ],
  ['GET agent/self'],
  ['GET agent/members'],
  ['GET agent/services'],
  ['GET agent/checks'],
  ['GET agent/service/web'],
  ['GET agent/service/none'],
  ['GET agent/health/service/id/web'],
  ['GET agent/health/service/name/web'],
  ['GET agent/health/service/name/web?format=text'],
  ['GET status/leader'],
  ['GET status/peers'],
  ['GET catalog/datacenters'],
  ['GET catalog/services'],
  ['GET catalog/nodes'],
  ['GET catalog/service/web'],
  ['GET catalog/service/db'],
  ['GET catalog/node/0'],
  ['GET catalog/node/none'],
  ['GET catalog/node-services/0'],
  ['GET health/service/web'],
  ['GET health/service/web?pretty'],
  ['GET health/service/web?cached'],
  ['GET health/service/none'],
  ['GET health/checks/web'],
  ['GET health/node/0'],
  ['GET health/state/any'],
  ['GET health/state/any?index=x'],
  ['PUT kv/a/b', 'value'],
  ['PUT kv/a/b?cas=0', 'value'],
  ['GET kv/a/b'],
  ['GET kv/a/b?raw'],
  ['GET kv/a?recurse'],
  ['GET kv/a?keys'],
  ['GET kv/none'],
  ['PUT txn', [{ KV: { Verb: 'set', Key: 'a/c' } }]],
  ['PUT txn', [{ KV: { Verb: 'get', Key: 'a/b' } }]],
  ['PUT txn', [{ KV: { Verb: 'get', Key: 'none' } }]],
  ['DELETE kv/a/b'],
  ['PUT session/create', { TTL: '10m' }],
  ['GET session/list'],
  ['GET session/node/none'],
  ['GET session/info/00000000-0000-0000-0000-000000000000'],
  ['PUT session/renew/00000000-0000-0000-0000-000000000000'],
  ['PUT session/destroy/00000000-0000-0000-0000-000000000000'],
  ['PUT catalog/deregister', { Node: '0' }],
  ['PUT agent/service/deregister/web'],
]

test('answers have the headers, JSON types and sizes of numbers that Consul sends', async () => {
  for (const [line, body] of CALLS) {
    const expected = await formOf(pair.urls.consul, line, body)
    expect
      .soft(await formOf(pair.urls.rollcall, line, body), `After ${line}`)
      .toMatchObject(expected)
  }
})
