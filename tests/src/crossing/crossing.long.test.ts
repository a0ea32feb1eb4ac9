import { readdirSync, readFileSync } from 'node:fs'
import { AREAS, MACHINE_SERVICE, PROTOCOLS, storedName } from '@rollcall/protocol'
import { TestIssuer } from '@rollcall/server/testing'
import { afterAll, describe, expect, test } from 'vitest'
import { startNode } from './node.ts'
import { SHAPES, WAYS_IN, type Shape, type ShapeName } from './ways-in.ts'
import { WAYS_OUT } from './ways-out.ts'

interface Cell {
  readonly into: string
  readonly shape: ShapeName
  readonly out: string
}

const ROOT = new URL('../../../', import.meta.url)
const MANUAL = readFileSync(new URL('docs/reference/protocols.md', ROOT), 'utf8')
const EXACT = ['native', 'bilibili', 'article', 'nacos', 'sentinel']

const frontOf = (out: string) => WAYS_OUT[out]?.front ?? ''
const isByName = (out: string) => WAYS_OUT[out]?.isByName === true

/** The cells that are empty, by the heading of their reason in the manual. */
const GAPS: Record<string, (cell: Cell) => boolean> = {
  'Exact names': ({ shape, out }) =>
    ['other capitals', 'an alias'].includes(shape) && isByName(out) && EXACT.includes(frontOf(out)),
  "Eureka's own names": ({ into, shape, out }) =>
    (shape === 'an alias' && out === 'Eureka app') ||
    (shape === 'other capitals' && into === 'Eureka' && out.endsWith('vip')),
  'No port': ({ into, shape, out }) =>
    shape === 'no port' &&
    (['DNS SRV', 'Prometheus', 'Nacos targets'].includes(out) ||
      (frontOf(out) === 'nacos' && isByName(out) && !into.startsWith('Nacos')) ||
      (frontOf(out) === 'eureka' && into !== 'Eureka') ||
      ['bilibili', 'article'].includes(frontOf(out))),
  'One env': ({ into, out }) =>
    into === 'Sentinel' &&
    (['eureka', 'consul'].includes(frontOf(out)) ||
      ['bilibili all', 'Nacos targets'].includes(out)),
  Machines: ({ into, out }) =>
    into === 'lodastack'
      ? ['eureka', 'consul'].includes(frontOf(out)) ||
        ['Prometheus with a port', 'Nacos services'].includes(out)
      : ['lodastack agents', 'Prometheus machines'].includes(out),
  "Sentinel's lists": ({ into, out }) => into !== 'Sentinel' && frontOf(out) === 'sentinel',
  Backups: ({ into, out }) => out === 'backup' && WAYS_IN[into]?.isInCatalog !== true,
  'Checks in Consul': ({ into, out }) => into === "Consul's catalog" && out === 'Consul checks',
  'Nodes in Consul': ({ into, out }) => into === "Consul's agent" && out === 'Consul nodes',
}

const RULES = {
  team: [{ area: 'services', prefix: '', may: 'write' }],
  stranger: [{ area: 'services', prefix: 'elsewhere', may: 'write' }],
  viewer: [{ area: 'services', prefix: '', may: 'read' }],
  auditor: AREAS.filter((area) => area !== 'services').map(
    (area) => ({ area, prefix: '', may: 'read' }) as const,
  ),
  anonymous: [{ area: 'services', prefix: '', may: 'read' }],
} as const

const idp = await TestIssuer.start()
afterAll(() => idp[Symbol.asyncDispose]())

/** The tokens of the callers, and how the node names the one that registers. */
const CALLERS = {
  'a static token': { team: 'team', stranger: 'stranger', reader: 'root', named: {} },
  'a JWT': {
    team: await idp.sign({ sub: 'u 1', email: 'a@example.org', groups: ['team', 'viewer'] }),
    stranger: await idp.sign({ sub: 'u-2', groups: ['stranger'] }),
    reader: await idp.sign({ sub: 'u-3', groups: ['viewer', 'stranger', 'auditor'] }),
    named: { subject: 'u 1@idp', user: 'a@example.org' },
  },
}

const BOTH: (keyof typeof CALLERS)[] = ['a static token', 'a JWT']

const ROWS = Object.entries(WAYS_IN).flatMap(([into, way]) =>
  (Object.keys(SHAPES) as ShapeName[])
    .filter((shape) => !way.lacks.includes(shape))
    .flatMap((shape, at) =>
      (at > 0 ? (['a static token'] as const) : BOTH).map(
        (caller) => [into, shape, { caller, way }] as const,
      ),
    ),
)

/** Omits the fields in which the host is no place to call, such as the id. */
function withoutIds(text: string): string {
  return text.match(/"addrs":(?:\["[^"]*)?/g)?.join() ?? text.replace(/"id":"[^"]*"/g, '')
}

function isIn(text: string, out: string, { name, host, port }: Shape): boolean {
  const { shows } = WAYS_OUT[out] ?? {}
  // A machine has lines under its hostname.
  if (out.startsWith('audit') && name === MACHINE_SERVICE) return text.includes(`"name":"${host}"`)
  if (shows === 'service') return [name, storedName(name)].some((one) => text.includes(`"${one}"`))
  return withoutIds(text).includes(host) && (shows === 'host' || text.includes(String(port ?? '')))
}

describe.each(ROWS)('registered by %s with %s', (into, shapeName, { caller, way }) => {
  const { team, stranger, reader, named } = CALLERS[caller]
  const shape: Shape = { ...SHAPES[shapeName], ...(way.service && { name: way.service }) }
  const { env = 'default' } = way
  const stored = storedName(shape.name)

  test(`is refused without the right of ${caller}, and then found by every way out`, async () => {
    await using node = await startNode(RULES, idp)
    const client = node.client(reader)
    const asking = { node, client, env, name: shape.asked ?? shape.name }
    expect((await way.register(node.client(stranger), shape)).status).toBe(403)
    expect(node.app.plane.stats().records).toBe(0)
    expect(node.audit.splice(0)).toMatchObject([
      { principal: 'stranger', name: stored, needs: 'services:write', result: 'forbidden' },
    ])

    const looks = []
    for (const [out, { begin }] of Object.entries(WAYS_OUT)) {
      looks.push({ out, look: await begin(asking) })
    }
    expect((await way.register(node.client(team, '10.0.0.77'), shape)).status).toBeLessThan(300)
    await node.pass(6_000)
    // Ends the watches, also those that have received nothing.
    node.app.waiters.drain()
    const found: Record<string, boolean> = {}
    const expected: Record<string, boolean> = {}
    for (const { out, look } of looks) {
      found[out] = isIn(await node.app.withTurns(look()), out, shape)
      expected[out] = !Object.values(GAPS).some((isGap) => isGap({ into, shape: shapeName, out }))
    }
    expect(found).toEqual(expected)

    const explain = async (service: string) =>
      JSON.parse(
        (await client(`GET /registry/v1/explain?env=${env}&service=${service}`)).text,
      ) as object
    const registeredBy = { principal: 'team', ...named, address: way.from ?? '10.0.0.77' }
    expect(await explain(stored)).toMatchObject({
      instance: { protocol: way.protocol, registeredBy },
    })
    if (shape.asked)
      expect(await explain(shape.asked)).toMatchObject({ similar: [{ service: stored }] })
  })
})

test('every front has its rows, and every empty cell a reason in the manual', () => {
  const folders = readdirSync(new URL('packages/server/src/fronts', ROOT), { withFileTypes: true })
  const fronts = folders.filter((one) => one.isDirectory()).map(({ name }) => name)
  const ofProtocols = fronts.filter((name) => !['openapi', 'root', 'shared', 'ui'].includes(name))
  const without = (ways: Record<string, { front: string }>) =>
    ofProtocols.filter((name) => !Object.values(ways).some(({ front }) => front === name))
  expect([without(WAYS_IN), without(WAYS_OUT)]).toEqual([['dns', 'raftd'], ['raftd']])
  expect(new Set(Object.values(WAYS_IN).map(({ protocol }) => protocol))).toEqual(
    new Set(PROTOCOLS),
  )
  const reasons = [...MANUAL.matchAll(/^\| \*\*(.+?)\*\* \|/gm)].map(([, reason]) => reason)
  expect(reasons).toEqual([...Object.keys(GAPS), 'raftd and DNS'])
})
