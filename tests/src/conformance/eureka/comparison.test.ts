import { systemRandom } from '@rollcall/runtime'
import { afterAll, expect, test } from 'vitest'
import { EUREKA_UNCACHED, startEureka } from '../../../../bench/src/tools/eureka.ts'
import { startServer } from '../../support/spawn-server.ts'
import { send, type Seen, type Type } from './answers.ts'
import { callsOf, registration, type Call } from './calls.ts'

const SEED = Number(process.env['SEED'] ?? Math.floor(systemRandom() * 2 ** 31))
/** They take less than the three minutes of a delta, whose end the two servers round differently. */
const CALLS = 600
const JSON_TYPE = 'application/json'
const XML_TYPE = 'application/xml'

const ours = await startServer()
afterAll(() => ours[Symbol.asyncDispose]())
const real = await startEureka('any', {
  ...EUREKA_UNCACHED,
  // Its second cache misses the changes of an instance with several vips.
  'eureka.server.response-cache-auto-expiration-in-seconds': 0,
})
afterAll(() => real[Symbol.asyncDispose]())

function both(call: Call, accept: Type = JSON_TYPE): Promise<[Seen, Seen]> {
  return Promise.all([send(real.url, call, accept), send(ours.url, call, accept)])
}

test(`answers as the real Eureka does, in JSON and XML (SEED=${SEED})`, async () => {
  const statuses = new Set<number>()
  for (const [at, call] of [...callsOf(SEED, CALLS)].entries()) {
    const what = `call ${at} of SEED=${SEED}: ${call.line} ${call.body ?? ''}`
    const [expected, actual] = await both(call)
    expect({ what, ...actual }).toEqual({ what, ...expected })
    statuses.add(actual.status)
    const isSpecial = /^\{"instance".*"status":"(OUT_OF_SERVICE|UNKNOWN)"/.test(
      JSON.stringify(actual.body),
    )
    if (!call.line.startsWith('GET ') || isSpecial) continue
    const [expectedXml, actualXml] = await both(call, XML_TYPE)
    expect({ what, ...actualXml }).toEqual({ what, ...expectedXml })
  }
  expect([...statuses].sort()).toEqual([200, 204, 400, 404])
})

test('reads the same from XML, and from an instance of Amazon without an id', async () => {
  const xml = `<instance><instanceId>x</instanceId><hostName>h</hostName><app>forms</app>
    <ipAddr>10.0.0.1</ipAddr><status>starting</status><port enabled="false">81</port>
    <securePort>443</securePort><dataCenterInfo><name>MyOwn</name></dataCenterInfo>
    <metadata><a__b>&lt;</a__b></metadata><lastDirtyTimestamp>5</lastDirtyTimestamp></instance>`
  const dataCenterInfo = {
    '@class': 'com.netflix.appinfo.AmazonInfo',
    name: 'Amazon',
    metadata: { 'instance-id': 'i-1' },
  }
  await both({ line: 'POST apps/forms', body: xml })
  await both(registration('forms', '', { instanceId: null, dataCenterInfo }))
  for (const type of [JSON_TYPE, XML_TYPE] as const) {
    for (const id of ['x', 'i-1']) {
      const [expected, actual] = await both({ line: `GET v2/apps/FORMS/${id}/` }, type)
      expect(actual).toEqual({ ...expected, status: 200 })
    }
  }
})

test.each([JSON_TYPE, XML_TYPE, '*/*'])(
  'sends every header that Eureka sends for %s',
  async (accept) => {
    const ofTransport = /^(?:date|connection|keep-alive|content-length|transfer-encoding|vary)$/
    await both(registration('HEADERS', 'h', { vipAddress: 'headers' }))
    for (const path of ['apps', 'apps/delta', 'apps/HEADERS', 'instances/h', 'vips/headers']) {
      const headersAt = async (url: string) => {
        const answer = await fetch(`${url}/eureka/${path}`, { headers: { accept } })
        await answer.arrayBuffer()
        return Object.fromEntries([...answer.headers].filter(([name]) => !ofTransport.test(name)))
      }
      expect({ path, ...(await headersAt(ours.url)) }).toMatchObject(await headersAt(real.url))
    }
  },
)

test('both keep the override UP while a client repeats OUT_OF_SERVICE, until it deregisters', async () => {
  const disabled = registration('WAITS', 'w', { status: 'OUT_OF_SERVICE' })
  const steps: readonly (readonly [string, ...Call[]])[] = [
    ['UP', disabled, { line: 'PUT apps/WAITS/w/status?value=UP' }, disabled],
    ['UP', { line: 'PUT apps/WAITS/w?status=OUT_OF_SERVICE' }],
    ['OUT_OF_SERVICE', { line: 'DELETE apps/WAITS/w' }, disabled],
  ]
  for (const [status, ...calls] of steps) {
    for (const call of calls) await both(call)
    const instance = { status, overriddenStatus: status === 'UP' ? 'UP' : 'UNKNOWN' }
    const answers = await both({ line: 'GET apps/WAITS/w' })
    expect(answers).toMatchObject([{ body: { instance } }, { body: { instance } }])
  }
})

/** Registrations and lines, then a field, and its value in the original and in Rollcall. */
const DIFFERENCES: readonly (readonly [readonly (object | string)[], string, string, string])[] = [
  [[{}, 'PUT /status?value=DOWN', 'DELETE /status'], 'status', 'UNKNOWN', 'UP'],
  [[{}, 'PUT /status?value=DOWN', 'DELETE /status?value=STARTING'], 'status', 'STARTING', 'UP'],
  [[{}, 'PUT /status?value=DOWN', 'PUT /status?value=UP'], 'overriddenStatus', 'UP', 'UNKNOWN'],
  [[{}, 'PUT /status?value=UNKNOWN'], 'status', 'UNKNOWN', 'DOWN'],
  [[{}, 'PUT /status?value=DOWN&lastDirtyTimestamp=2000'], 'lastDirtyTimestamp', '2000', '1000'],
  [
    [{}, 'PUT /status?value=OUT_OF_SERVICE', { status: 'DOWN' }],
    'status',
    'DOWN',
    'OUT_OF_SERVICE',
  ],
  [[{}, { status: 'OUT_OF_SERVICE' }], 'status', 'UP', 'OUT_OF_SERVICE'],
  [[{ status: 'OUT_OF_SERVICE' }, {}], 'status', 'OUT_OF_SERVICE', 'UP'],
  [[{ isCoordinatingDiscoveryServer: true }], 'isCoordinatingDiscoveryServer', 'false', 'true'],
]

test.each(DIFFERENCES.map((row, at) => [...row, `d${at}`] as const))(
  'after %j, %s is %s in the original and %s here, as documented',
  async (...[steps, field, ofReal, ofOurs, id]) => {
    for (const step of steps) {
      const isLine = typeof step === 'string'
      await both(
        isLine
          ? { line: step.replace(' ', ` apps/DIFFERS/${id}`) }
          : registration('DIFFERS', id, { ...step }),
      )
    }
    const bodies = (await both({ line: `GET apps/DIFFERS/${id}` })).map(({ body }) => body)
    expect(bodies).toMatchObject(
      [ofReal, ofOurs].map((value) => ({ instance: { [field]: value } })),
    )
  },
)

test("an operator's metadata outlasts a repeated registration only here, as documented", async () => {
  const values = async () => (await both({ line: 'GET apps/DIFFERS/m' })).map(({ body }) => body)
  const withValues = (...texts: string[]) => texts.map((a) => ({ instance: { metadata: { a } } }))
  await both(registration('DIFFERS', 'm'))
  await both({ line: 'PUT apps/DIFFERS/m/metadata?a=canary' })
  await both(registration('DIFFERS', 'm'))
  expect(await values()).toMatchObject(withValues('b', 'canary'))
  await both(registration('DIFFERS', 'm', { metadata: { a: 'next' } }))
  expect(await values()).toMatchObject(withValues('next', 'next'))
})

test('differs in errors and in the XML of one instance, as documented', async () => {
  await both(registration('DIFFERS', 'e', { status: 'OUT_OF_SERVICE' }))
  const invalid = await both({ line: 'PUT apps/DIFFERS/e/status?value=off' })
  expect(invalid.map(({ status }) => status)).toEqual([500, 400])
  const bare = await both(registration('DIFFERS', 'f', { dataCenterInfo: { name: 'MyOwn' } }))
  expect(bare.map(({ status }) => status)).toEqual([400, 204])
  const [ofReal, ofOurs] = await both({ line: 'GET apps/DIFFERS/e' }, XML_TYPE)
  expect(ofReal.body).toContain('instance=e/status: DOWN')
  expect(ofOurs.body).toContain('instance=e/status: OUT_OF_SERVICE')
})
