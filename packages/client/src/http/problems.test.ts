import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import { StandIn } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { RollcallClient as BrowserClient } from '../browser/client.ts'
import { RollcallClient } from '../client.ts'
import { json, problem } from '../testing/stand-in.ts'
import { mayPass } from './problems.ts'

test.each<[ErrorCode, boolean]>([
  ['unavailable', true],
  ['quorum_lost', true],
  ['rate_limited', true],
  ['forbidden', false],
  ['invalid_argument', false],
  ['catalog_not_shared', false],
])('%s may pass: %s', (code, expected) => {
  expect(mayPass(new RegistryError(code, 'No.'))).toBe(expected)
})

const rotated = () => 'one'

test.each([
  [
    'that can change and was accepted',
    { Client: RollcallClient, token: rotated, first: 'services' },
    true,
  ],
  [
    'that has only been sent with a probe',
    { Client: RollcallClient, token: rotated, first: 'ready' },
    false,
  ],
  ['that cannot change', { Client: RollcallClient, token: 'one', first: 'services' }, false],
  ['in a browser', { Client: BrowserClient, token: rotated, first: 'services' }, false],
] as const)('judges the refusal of a token %s', async (_, { Client, token, first }, expected) => {
  await using far = await StandIn.open((_request, response) => {
    if (far.seen.length === 1) json(response, 200, { services: [] })
    else problem(response, 401, { code: 'unauthenticated' })
  })
  await using client = new Client({ servers: [far.url], token })
  await client[first]()

  const error: unknown = await client.services().catch((thrown: unknown) => thrown)

  expect(error).toMatchObject({ code: 'unauthenticated' })
  expect(mayPass(error)).toBe(expected)
})

test('does not wait for a token whose function says that the login has ended', async () => {
  await using far = await StandIn.open((_request, response) => json(response, 200, {}))
  const token = () => {
    if (far.seen.length === 0) return 'one'
    throw new RegistryError('unauthenticated', 'Your login has ended.')
  }
  await using client = new RollcallClient({ servers: [far.url], token })
  await client.services()

  await expect(client.lead('job', () => {})).rejects.toThrow('Your login has ended.')
})
