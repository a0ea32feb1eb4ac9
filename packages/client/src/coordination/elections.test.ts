import { StandIn } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RollcallClient } from '../index.ts'
import { send, type SentEvent } from '../testing/stand-in.ts'

const led = (candidate: string, token: number, revision = token): SentEvent => ({
  event: 'leader',
  id: String(revision),
  data: {
    name: 'a/b',
    leader: { candidate, token, valueBase64: 'aGk=', lease: 1, since: 2 },
    queue: [{ candidate, token }],
    revision,
  },
})

test('a watch yields each leader, and omits those of a node that is behind', async () => {
  await using far = await StandIn.open((_, response) => {
    send(response, led('a', 5), led('b', 7), led('a', 5), led('b', 7, 9), led('b', 7), led('c', 8))
  })
  await using client = new RollcallClient({ servers: [far.url] })
  const seen: unknown[] = []
  for await (const { leader } of client.elections.watch('a/b', {
    signal: new AbortController().signal,
  })) {
    seen.push([leader?.candidate, Buffer.from(leader?.value ?? []).toString()])
    if (leader?.candidate === 'c') break
  }
  expect(seen).toEqual(['a', 'b', 'b', 'c'].map((candidate) => [candidate, 'hi']))
  expect(far.seen[0]).toMatchObject({
    target: '/registry/v1/elections/a%2Fb',
    headers: { accept: 'text/event-stream' },
  })
})
