import { hasCode } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { createBrowserRule, isFromBrowser } from './browser-rule.ts'

type Headers = Readonly<Record<string, string>>

const HOST = 'localhost:7070'
const PAGE = 'https://page.example'
const EVIL = 'http://evil.example:7070'
/** A request of a page over plain http, to a host other than localhost and loopback addresses. */
const UNMARKED = {
  connection: 'keep-alive',
  accept: '*/*',
  'accept-encoding': 'gzip, deflate',
  'accept-language': 'en',
}
const NAVIGATION = { 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' }

const rule = { hosts: ['n1.example', 'n1.internal:7070'], origins: [PAGE], hasToken: false }

/** The origin that may read the response, `passes`, or the error message. */
function verdict(headers: Headers, { method = 'POST', hasToken = false } = {}): string {
  try {
    const admit = createBrowserRule({ ...rule, hasToken })
    return admit({ method, headers: { host: HOST, ...headers } }) ?? 'passes'
  } catch (error) {
    if (!hasCode(error, 'forbidden')) throw error
    return error.message
  }
}

describe('a request that a browser marks', () => {
  test.each<[string, Headers]>([
    ['this origin', { origin: `http://${HOST}` }],
    [
      'this origin, as the browser says',
      { origin: `http://${HOST}`, 'sec-fetch-site': 'same-origin' },
    ],
    [
      'a page behind a proxy that changes Host',
      { origin: 'https://x.example', 'sec-fetch-site': 'same-origin' },
    ],
    ['this origin without Origin', { 'sec-fetch-site': 'same-origin' }],
  ])('passes from %s', (_, headers) => {
    expect(verdict(headers)).toBe('passes')
  })

  test.each<[string, Headers, string]>([
    ['another site', { origin: EVIL, 'sec-fetch-site': 'cross-site' }, `--origins ${EVIL}`],
    ['another port', { origin: 'http://localhost:3000' }, '--origins http://localhost:3000'],
    [
      'the same host over https',
      { origin: `https://${HOST}`, 'sec-fetch-site': 'same-site' },
      '--origins',
    ],
    ['a file or a sandbox', { origin: 'null', 'sec-fetch-site': 'cross-site' }, '--origins URL'],
    [
      'an extension',
      { origin: 'chrome-extension://abc', 'sec-fetch-site': 'none' },
      '--origins URL',
    ],
    ['an image or a script', { 'sec-fetch-site': 'cross-site' }, '--origins URL'],
    ['a subdomain', { 'sec-fetch-site': 'same-site' }, '--origins URL'],
    ['a similar origin', { origin: `${PAGE}.evil.example` }, '--origins'],
  ])('is rejected from %s', (_, headers, remedy) => {
    expect(verdict(headers, { method: 'GET' })).toContain(remedy)
    expect(verdict(headers)).toContain(remedy)
  })

  test('may come from a configured origin, which may read the response', () => {
    expect(verdict({ origin: PAGE, 'sec-fetch-site': 'cross-site' })).toBe(PAGE)
    expect(verdict({ origin: PAGE })).toBe(PAGE)
  })

  test('may be a link or a typed address, but not a form or a frame', () => {
    for (const site of ['none', 'cross-site', 'same-site']) {
      const headers = { 'sec-fetch-site': site, ...NAVIGATION }
      expect(verdict(headers, { method: 'GET' })).toBe('passes')
      expect(verdict(headers)).toContain('--origins')
      for (const dest of ['iframe', 'frame', 'embed', 'object']) {
        const framed = { ...headers, 'sec-fetch-dest': dest }
        expect(verdict(framed, { method: 'GET' })).toContain('--origins')
      }
    }
  })
})

describe('the host that a browser calls', () => {
  const own = { 'sec-fetch-site': 'same-origin' }

  test.each([
    'localhost',
    'localhost:9000',
    'registry.localhost:7070',
    '127.0.0.1:7070',
    '[::1]:7070',
    '10.0.0.5',
    'n1.example:1',
    'N1.example',
    'n1.example.:7070',
    'n1.internal',
    'page.example',
  ])('may be %s', (host) => {
    expect(verdict({ ...own, host })).toBe('passes')
  })

  test.each([
    'evil.example:7070',
    'evil-localhost',
    'localhost.evil.example',
    'x.n1.example',
    '127.0.0.1.evil.example',
  ])('may not be %s', (host) => {
    const remedy = `--origins http://${host}`
    expect(verdict({ ...own, host })).toContain(remedy)
    expect(verdict({ host, origin: `http://${host}` })).toContain(remedy)
    expect(verdict({ host, ...own, ...NAVIGATION }, { method: 'GET' })).toContain(remedy)
    expect(verdict({ host, origin: PAGE })).toContain(remedy)
  })

  test.each(['', ':7070', 'a b', 'x'.repeat(1_000)])('is missing in %j', (host) => {
    expect(verdict({ ...own, host })).toContain('"Host"')
  })
})

describe('a page that has pointed its own name at this node', () => {
  const headers = { ...UNMARKED, host: 'evil.example:7070' }

  test('is rejected although its browser sends no origin headers', () => {
    expect(verdict(headers, { method: 'GET' })).toContain('evil.example')
    expect(verdict({ ...headers, 'accept-language': '' }, { method: 'GET' })).toContain(
      'evil.example',
    )
  })

  test('has no token, so a node with a token does not check for unmarked browsers', () => {
    expect(verdict(headers, { method: 'GET', hasToken: true })).toBe('passes')
  })

  test('does not affect pages under the names of the node', () => {
    expect(verdict({ ...UNMARKED, host: 'n1.example:7070' }, { method: 'GET' })).toBe('passes')
  })
})

test('over TLS, the certificate decides about the host name, and other sites are still refused', () => {
  const host = 'registry.example.org'
  const from = (origin: string, socket: object) => () =>
    createBrowserRule(rule)({ method: 'POST', headers: { host, origin }, socket })
  expect(from(`http://${host}`, {})).toThrow('for the host name')
  expect(from(`https://${host}`, { encrypted: true })).not.toThrow()
  expect(from('https://other.example.org', { encrypted: true })).toThrow('from pages of')
})

test.each<[string, Headers]>([
  ['curl', { accept: '*/*', 'user-agent': 'curl/8.5.0' }],
  [
    'PowerShell',
    {
      'user-agent': 'Mozilla/5.0 (Windows NT; en-US) WindowsPowerShell/5.1',
      connection: 'Keep-Alive',
    },
  ],
  ['fetch of Node', { ...UNMARKED, 'accept-language': '*', 'sec-fetch-mode': 'cors' }],
  [
    'requests of Python',
    { connection: 'keep-alive', 'accept-encoding': 'gzip, deflate', accept: '*/*' },
  ],
  ['a Kubernetes probe', { connection: 'close', accept: '*/*', 'user-agent': 'kube-probe/1.30' }],
  ['Deno', { accept: '*/*', 'accept-language': '*', 'accept-encoding': 'gzip,br' }],
])('%s is not a browser and may use any host name', (_, headers) => {
  expect(isFromBrowser(headers)).toBe(false)
  expect(verdict({ ...headers, host: 'registry.internal' })).toBe('passes')
})

test('recognizes a browser by its origin, or by the three headers that it always sends', () => {
  const { 'accept-encoding': _, ...two } = UNMARKED
  expect([{ origin: PAGE }, UNMARKED, two].map(isFromBrowser)).toEqual([true, true, false])
})

test('a request for a document passes only if it is a navigation', () => {
  const headers = { ...NAVIGATION, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }
  expect(verdict(headers, { method: 'GET' })).toContain('pages of other sites')
})

test.each(['null', `blob:${EVIL}`, `${EVIL} --insecure`, 'a b'])(
  'the refusal does not repeat the origin %j',
  (origin) => {
    expect(verdict({ origin })).toContain('--origins URL.')
  },
)

test('skips a name of the node that is no host, and refuses a browser without a host', () => {
  const admit = createBrowserRule({ ...rule, hosts: [''] })
  expect(() => admit({ headers: { origin: PAGE } })).toThrow('"Host" is missing')
})
