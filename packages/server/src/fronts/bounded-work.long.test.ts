import { request, type IncomingMessage } from 'node:http'
import { systemClock } from '@rollcall/runtime'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { DECLARED_CALLS, OPEN_ROUTES, OTHER_CALLS } from '../testing/routes/every-route.ts'
import { changeLarge, fillLarge, LARGE } from '../testing/routes/large-registry.ts'
import { lineOf } from '../testing/routes/sound-calls.ts'
import { WorkMeter } from '../testing/observers/work-meter.ts'
import { reverseOf, setUpDns, type DnsHarness } from './dns/testing/set-up.ts'

/** A slice has 2,000 steps, and a page of 1,000 items several times that. One walk over the instances has 80,000. */
const TURN_MAX_STEPS = 15_000
/** An event stream does not end. It has sent the whole state when the node has been idle for this long. */
const IDLE_TURNS = 100
const FILL_MAX_MS = 300_000

interface Read {
  readonly line: string
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/** `route-rights.long.test.ts` ensures that every route is in these tables, so a new one is walked too. */
const EXAMPLES: readonly Read[] = [...DECLARED_CALLS, ...OTHER_CALLS]
  .filter(({ name, may, waits }) => (name.startsWith('GET') || may === 'read') && !waits)
  .map((call) => ({ ...call, line: lineOf(call.name, call) }))

const V1 = 'GET /registry/v1'
const APP = 'env=default&hostname=h&status=1'
const apps = (each: (at: number) => string) =>
  Array.from({ length: LARGE.services }, (_, at) => each(at)).join('&')

/** Requests that read more than the example of their route, or search without a match. */
const LONGEST: readonly Read[] = [
  ...OPEN_ROUTES.filter((line) => line.startsWith('GET /v1/')),
  `${V1}/services?env=*&limit=1000`,
  `${V1}/services?env=*&prefix=none`,
  `${V1}/services?env=*&tag=none`,
  `${V1}/services/web?tag=none`,
  `${V1}/services/web?wait=1s`,
  `${V1}/watch?service=web&tag=blue`,
  `${V1}/watch?${Array.from({ length: 256 }, (_, at) => `service=s${at}`).join('&')}`,
  `${V1}/instances?q=none`,
  `${V1}/instances?hostname=none`,
  `${V1}/machine?host=none`,
  `${V1}/explain?service=none`,
  `${V1}/explain?service=web&id=none`,
  `${V1}/prometheus/targets`,
  `${V1}/prometheus/targets?kind=machines&port=9100`,
  `${V1}/kv?limit=1000&details=1`,
  `${V1}/kv?valueContains=none`,
  `${V1}/leases?limit=1000`,
  `${V1}/holders?limit=1000`,
  `${V1}/namespaces?depth=32`,
  `${V1}/resources/machine?limit=1000`,
  `${V1}/sentinel/apps?limit=1000`,
  `${V1}/sentinel/apps?search=none`,
  `GET /discovery/fetchs?${APP}&${apps((at) => `appid=s${at}`)}`,
  `GET /discovery/polls?${APP}&${apps((at) => `appid=s${at}&latest_timestamp=0`)}`,
  'GET /lease/kv/*?prefix=n&with_meta=1',
  'GET /lease/kv/none?prefix=n',
  'GET /api/v1/ns?format=list',
  'GET /api/v1/resource/search?ns=root&type=machine&v=host&mod=fuzzy',
  'GET /api/v1/agent?ns=shop.root',
].map((line) => ({ line }))

/** Their examples name one item that this registry lacks, or a part that the test app lacks. */
const FAILING: readonly RegExp[] = [
  /v1\/(services\/(none|web\/instances)|kv\/config|leases\/|sessions\/|(cluster\/)?audit|resources\/.*databases)/,
  /v1\/(agent\/(health\/)?service\/|(perm|event)\/(group|user)\?)/,
  /\/eureka.*\/h\/?$|\/lease\/timetolive|\/join/,
  /v1\/(locks|elections|groups|resource-changes)\//,
  /\/nacos\/v\d(\/admin)?\/ns\/instance\?/,
  /\/rules\/flow\/held$/,
]

/**
 * Each of these makes a pass that is not split, and that encodes nothing or has a limit of its own.
 * The number is that of its steps.
 */
const PASSES: readonly (readonly [RegExp, number])[] = [
  // The instances of one service, and its changes in the last hour.
  [/\/explain\?service=web&id=/, 2 * LARGE.instances],
  [/ \/v1\/(catalog|health)\//, 2.25 * LARGE.instances],
  [/\/overview$/, 6 * LARGE.instances],
  [/\/timeline$/, LARGE.instances],
  [/\/changes\?service=/, LARGE.instances],
  // The ids of the leases; each lease of raftd has two.
  [/\/backup$/, 4 * LARGE.leases],
  // The ring of changes.
  [/\/watch\?.*&from=1$/, 2 * LARGE.keys],
  // The first 4,096 machines of a namespace.
  [/^db\.shop\.root$/, 4 * 4_096],
]

const maxStepsOf = (line: string) =>
  TURN_MAX_STEPS + (PASSES.find(([pattern]) => pattern.test(line))?.[1] ?? 0)

const QUERIES = [
  ['web.service.rollcall', 'A'],
  ['web.service.rollcall', 'SRV'],
  ['blue.web.service.rollcall', 'A'],
  ['none.service.rollcall', 'A'],
  ['z1.rollcall', 'A'],
  ['db.shop.root', 'A'],
  ['host-7.node.rollcall', 'A'],
  [reverseOf('10.0.78.1'), 'PTR'],
] as const

let dns: DnsHarness
let port: number
let round = 0

beforeAll(async () => {
  dns = await setUpDns({ fronts: 'all' })
  dns.app.cluster.hidesOthers = true
  await fillLarge(dns.app)
  ;({ port } = await dns.app.listen())
}, FILL_MAX_MS)
afterAll(() => dns[Symbol.asyncDispose]())

/** Returns the longest turn of the first call, and of one after a change. */
async function measure(begin: () => (idleTurns: number) => boolean): Promise<number[]> {
  const { app } = dns
  const longest: number[] = []
  for (const isFirst of [true, false]) {
    if (!isFirst) await changeLarge(app, (round += 1))
    using meter = new WorkMeter([app.clock, app.catalog.clock])
    let isDone: ReturnType<typeof begin> | undefined
    systemClock.after(0, () => (isDone = begin()))
    longest.push(await meter.longestTurn((idleTurns) => isDone?.(idleTurns) === true))
  }
  return longest
}

/** Sends a request over a socket, since the fast path and the pace of a stream depend on one. */
function send({ line, body, headers }: Read, statuses: number[]) {
  const [method, path] = line.split(' ')
  let response: IncomingMessage | undefined
  let hasEvent = false
  const sent = request({ host: '127.0.0.1', port, method, path, agent: false }, (answer) => {
    response = answer
    statuses.push(answer.statusCode ?? 0)
    const isStream = answer.headers['content-type']?.startsWith('text/event-stream')
    answer.on('data', (bytes: Buffer) => (hasEvent ||= !!isStream && bytes.includes('event: ')))
  })
  const type = body !== undefined && { 'content-type': 'application/json' }
  for (const [name, value] of Object.entries({ 'accept-encoding': 'gzip', ...type, ...headers }))
    sent.setHeader(name, value)
  sent.end(body === undefined ? undefined : JSON.stringify(body))
  return (idleTurns: number) => {
    const isDone = (response?.complete === true || hasEvent) && idleTurns >= IDLE_TURNS
    if (isDone) sent.destroy()
    return isDone
  }
}

const READS = [
  ...new Map([...LONGEST, ...EXAMPLES].map((one) => [one.line, one])).values(),
  ...['/eureka/apps', '/v1/health/state/any'].map((path) => ({
    line: `GET ${path}?plain`,
    headers: { accept: 'application/json', 'accept-encoding': 'identity' },
  })),
]

test.for(READS.map((read) => [read.line.slice(0, 100), read] as const))(
  '%s does bounded work in each turn of the event loop',
  async ([, read]) => {
    const statuses: number[] = []
    const longest = await measure(() => send(read, statuses))

    expect(Math.max(...longest)).toBeLessThan(maxStepsOf(read.line))
    const readsList = !FAILING.some((pattern) => pattern.test(read.line))
    expect(statuses.filter((status) => readsList && status >= 400)).toEqual([])
  },
)

test.for(QUERIES)('DNS answers %s %s with bounded work in each turn', async ([name, type]) => {
  const answers: string[] = []
  const longest = await measure(() => {
    const count = answers.length
    void dns.find(name, type, { transport: 'tcp' }).then((answer) => answers.push(answer))
    return () => answers.length > count
  })

  expect(Math.max(...longest)).toBeLessThan(maxStepsOf(name))
  expect(answers.filter((answer) => /SERVFAIL|REFUSED/.test(answer))).toEqual([])
})
