import { expect, test } from 'vitest'
import { setUpNacos, type NacosHarness } from './testing/calls.ts'

const PAGES = ['/nacos', '/nacos/', '/nacos/index.html']
const SUCCESS = '200 {"code":0,"message":"success","data":"ok"}'
const UP = '200 {"status":"UP"}'
const DOWN = '503 {"status":"DOWN"}'
const NOT_READY = expect.stringMatching(/^503 {"code":30000/)

/** Each path, with its answers at a node that is ready and at one that is not. */
const PROBES: readonly (readonly [string, string, unknown])[] = [
  ['/actuator/health', UP, DOWN],
  ['/actuator/health/readiness', UP, DOWN],
  ['/actuator/health/liveness', UP, UP],
  ['/v1/console/health/readiness', '200 OK', expect.stringMatching(/^503 This node is not ready/)],
  ['/v1/console/health/liveness', '200 OK', '200 OK'],
  ['/v2/console/health/readiness', SUCCESS, NOT_READY],
  ['/v3/console/health/readiness', SUCCESS, NOT_READY],
  ['/v3/admin/core/state/readiness', SUCCESS, NOT_READY],
  ['/v3/admin/core/state/liveness', SUCCESS, SUCCESS],
]

async function probe(t: NacosHarness, path: string): Promise<string> {
  const { status, text } = await t.nacos(`GET ${path}`)
  return `${status} ${text}`
}

test.each<[string, (t: NacosHarness) => void]>([
  ['is loading', (t) => t.readiness.block('catalog', 'loading')],
  ['is about to stop', (t) => t.readiness.announceStop()],
])('probes need no token, and only liveness succeeds at a node that %s', async (_state, change) => {
  await using t = await setUpNacos({ token: 'root' })
  for (const [path, ready] of PROBES) expect([path, await probe(t, path)]).toEqual([path, ready])
  for (const path of PAGES) expect((await t.ask(`HEAD ${path}`)).status).toBe(200)

  change(t)

  for (const [path, , notReady] of PROBES)
    expect([path, await probe(t, path)]).toEqual([path, notReady])
  for (const path of PAGES) {
    const answer = await t.ask(`GET ${path}`)
    expect(answer).toMatchObject({ status: 503, text: expect.stringContaining('is not ready') })
  }
})

test('a link to the console leads to the dashboard, also below the prefix of a proxy', async () => {
  await using t = await setUpNacos({ token: 'root' })
  const headers = {
    'sec-fetch-site': 'cross-site',
    'sec-fetch-mode': 'navigate',
    'sec-fetch-dest': 'document',
  }
  for (const path of PAGES) {
    const answer = await t.ask(`GET ${path}`, { headers })
    const links = [...answer.text.matchAll(/(?:url=|href=")([^"]+)/g)].map(
      ([, link = '']) => new URL(link, `http://proxy/prefix${path}`).pathname,
    )
    expect([answer.status, links]).toEqual([200, ['/prefix/ui/', '/prefix/ui/']])
    expect(answer.headers['content-type']).toContain('text/html')
  }
})
