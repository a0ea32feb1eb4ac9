import type { RegisterBody } from '@rollcall/protocol'
import { instanceOf, StandIn } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RollcallClient } from '../client.ts'
import { json, problem } from '../testing/stand-in.ts'
import { registerAtAnyRelease } from './registrar-calls.ts'

const BODY = {
  addresses: [],
  statusReason: 'no disk',
  discovery: { processAgeMs: 2, listenerAgeMs: 1 },
}

test.each([
  [['addresses', 'statusReason', 'discovery']],
  [['addresses', 'statusReason']],
  [['addresses']],
])('a node that knows %j gets all of these fields', async (known) => {
  await using node = await StandIn.open(({ body }, response) => {
    if (Object.keys(body as object).every((field) => known.includes(field)))
      json(response, 200, instanceOf({}))
    else problem(response, 400, { code: 'invalid_argument' })
  })
  await using client = new RollcallClient({ servers: [node.url] })
  await registerAtAnyRelease(client, { service: 'web', id: 'a' }, BODY)
  expect(Object.keys(node.seen.at(-1)?.body as object)).toEqual(known)
})

test('a registration that a node rejects is not repeated without a field that matters', async () => {
  await using node = await StandIn.open((_, response) => {
    problem(response, 400, { code: 'invalid_argument' })
  })
  await using client = new RollcallClient({ servers: [node.url] })
  const body: Required<Omit<RegisterBody, 'statusReason' | 'discovery'>> = {
    addresses: [],
    hostname: 'web-1',
    version: '1',
    weight: 2,
    tags: [],
    metadata: {},
    status: 'down',
    ttlMs: 9_000,
    session: 1,
    persistent: true,
    checks: [],
    removeAfterDownMs: 1_000,
  }
  await expect(registerAtAnyRelease(client, { service: 'web', id: 'a' }, body)).rejects.toThrow(
    expect.objectContaining({ code: 'invalid_argument' }),
  )
  expect(node.seen).toHaveLength(1)
})
