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
