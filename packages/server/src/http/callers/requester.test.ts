import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { expect, test } from 'vitest'
import { requesterOf } from './requester.ts'

test('names the address and the User-Agent of a request', () => {
  expect(requesterOf(request({ 'user-agent': 'curl/8.5.0' }))).toEqual({
    from: '192.0.2.7',
    client: 'curl/8.5.0',
  })
})

test('removes control characters from the User-Agent and keeps at most 200 characters', () => {
  const agent = `\t\u009B31mevil\u0085${'x'.repeat(500)}`
  expect(requesterOf(request({ 'user-agent': agent })).client).toBe(`31mevil${'x'.repeat(193)}`)
})

test('omits the client without a User-Agent', () => {
  expect(requesterOf(request({})).client).toBeUndefined()
  expect(requesterOf(request({ 'user-agent': ' \t' })).client).toBeUndefined()
})

function request(headers: IncomingHttpHeaders): Pick<IncomingMessage, 'socket' | 'headers'> {
  return { headers, socket: { remoteAddress: '192.0.2.7' } as IncomingMessage['socket'] }
}
