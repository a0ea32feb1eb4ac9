import { RegistryError } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { errorOf } from './problems.ts'
import { noServer } from './unanswered.ts'

const refusal = (detail: string) =>
  errorOf({ status: 503, body: { code: 'unavailable', detail }, server: '' })
const TIMEOUT = new RegistryError('unavailable', 'Too late.', { details: { mayBeDone: true } })
const OF_PROXY = errorOf({ status: 502, body: undefined, server: '' })
const failing = (...errors: RegistryError[]) =>
  noServer(
    errors.map((error, at) => ({ server: { url: `n${at + 1}`, origin: '', base: '' }, error })),
  )

test('begins with the reason that the nodes gave, and has it only once', () => {
  const lost = () => refusal('The majority is lost.')
  const { code, message, details } = failing(TIMEOUT, lost(), lost())
  expect([code, message, details]).toStrictEqual([
    'unavailable',
    'The majority is lost. Tried n1 (timeout), n2 (unavailable), n3 (unavailable).',
    { servers: ['n1', 'n2', 'n3'] },
  ])
})

test('names the node of each reason if they differ', () => {
  const { message } = failing(refusal('It is full.'), refusal('It starts.'), refusal('It is full.'))
  expect(message).toMatch(/^n3: It is full\. n2: It starts\. Tried n1 /)
})

test('says that no server answered only if no node did', () => {
  expect(failing(TIMEOUT, OF_PROXY)).toMatchObject({
    message: 'No registry server answered; tried n1 (timeout), n2 (HTTP 502).',
  })
})
