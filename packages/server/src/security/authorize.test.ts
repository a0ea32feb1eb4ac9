import { hasCode } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { createAuthorize } from './authorize.ts'

const TOKEN = 'correct-horse'

function refusal(header: string | undefined, path = '/registry/v1/services'): string | undefined {
  try {
    createAuthorize(TOKEN)({ path, authorizationHeader: header })
    return undefined
  } catch (error) {
    if (!hasCode(error, 'unauthenticated')) throw error
    return error.message
  }
}

test.each([`Bearer ${TOKEN}`, `bearer ${TOKEN}`, `BEARER  ${TOKEN} `])('accepts %j', (header) => {
  expect(refusal(header)).toBeUndefined()
})

test.each([undefined, '', 'Bearer', 'Bearer ', TOKEN, `Basic ${TOKEN}`, `Bearer a ${TOKEN}`])(
  'rejects %j, and names the expected header',
  (header) => {
    expect(refusal(header)).toContain('Authorization: Bearer')
  },
)

test.each(['wrong', `${TOKEN}x`, TOKEN.slice(1), TOKEN.toUpperCase()])(
  'rejects the token %j without repeating a token',
  (token) => {
    const message = refusal(`Bearer ${token}`)
    expect(message).toContain('not valid for this node')
    expect(message).not.toContain(TOKEN)
    expect(message).not.toContain(` ${token} `)
  },
)

test('needs no token on the two health routes', () => {
  expect(refusal(undefined, '/healthz')).toBeUndefined()
  expect(refusal('Bearer wrong', '/readyz')).toBeUndefined()
})

test('needs no token to read the start page and the files under /ui/', () => {
  const open = (method: string, path: string) => {
    try {
      createAuthorize(TOKEN)({ method, path, authorizationHeader: undefined })
      return true
    } catch {
      return false
    }
  }
  for (const path of ['/', '/ui', '/ui/', '/ui/app.js']) {
    expect([open('GET', path), open('HEAD', path)]).toEqual([true, true])
    // Load balancers check the health with OPTIONS /.
    expect([open('POST', path), open('OPTIONS', path)]).toEqual([false, path === '/'])
  }
  for (const path of ['//', '/UI/', '/uix', '/x/ui/', 'ui/', '/registry/v1/kv/ui/']) {
    expect([path, open('GET', path)]).toEqual([path, false])
  }
})

test.each(['/healthz/', '/healthz/../metrics', '/HEALTHZ', '//healthz', '/', '/metrics', ''])(
  'needs a token on %j',
  (path) => {
    expect(refusal(undefined, path)).toBeDefined()
  },
)

test('accepts every request when the node has no token', () => {
  const authorize = createAuthorize(undefined)
  expect(() => {
    authorize({ path: '/metrics', authorizationHeader: undefined })
  }).not.toThrow()
})
