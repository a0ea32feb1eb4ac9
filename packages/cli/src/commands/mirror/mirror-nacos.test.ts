import { expect, test } from 'vitest'
import { until } from '@rollcall/runtime/testing'
import { openRegistry } from '../../testing/registry.ts'
import { standIn } from '../../testing/stand-in.ts'

const AT = 'namespaceId=dev&serviceName=SHOP@@orders&port=80'
const host = (ip: string, more = {}) => ({ ip, port: 80, weight: 0.5, valid: true, ...more })

/** Nacos 2 with a login. `hosts` are those of `SHOP@@orders` in the cluster `east`. */
async function openNacos(hosts: object[]) {
  const writes: Record<string, string>[] = []
  const server = await standIn(({ method, path, query, headers, body }) => {
    const form = body instanceof Uint8Array ? Buffer.from(body).toString() : ''
    const sent = { ...query, ...Object.fromEntries(new URLSearchParams(form)) }
    const answer = (json: unknown) => ({ status: 200, body: json })
    if (path.startsWith('/nacos/v3/')) return { status: 404 }
    if (path.endsWith('/login') && sent['password'] === 's3cret') {
      return answer({ accessToken: 'jwt', tokenTtl: 18_000 })
    }
    if (headers.authorization !== 'Bearer jwt') return { status: 403, body: sent }
    if (path.endsWith('/service/list')) return answer({ doms: ['orders'] })
    if (path.endsWith('/instance/list')) return answer({ hosts })
    if (method === 'POST' || method === 'DELETE') writes.push({ method, ...sent })
    const clusterMap = { east: { hosts } }
    const list = [{ groupName: 'SHOP', serviceName: 'orders', clusterMap }]
    return answer(method === 'GET' ? list : { code: 10_200 })
  })
  const words = (password = 's3cret') => {
    const url = server.url.replace('//', `//me:${password}@`)
    return ['mirror', 'nacos', url, '--namespace', 'dev']
  }
  return Object.assign(server, { writes, words })
}

test('copies both ways, and leaves a real registration at the address of a copy alone', async () => {
  await using r = await openRegistry({ fronts: ['nacos'] })
  const hosts = [host('10.0.0.1'), host('10.0.0.2', { enabled: false })]
  await using nacos = await openNacos(hosts)
  const listed = async () => (await r.t.ask(`GET /nacos/v1/ns/instance/list?${AT}`)).body['hosts']
  await r.t.ask(`POST /nacos/v1/ns/instance?${AT}&ip=10.0.0.3&weight=2.5&healthy=false`)

  const running = r.begin([...nacos.words(), '--interval', '100ms'])
  await until('three copies', () => running.out[2])
  expect(await listed()).toContainEqual(
    expect.objectContaining({ ip: '10.0.0.1', clusterName: 'east', weight: 0.5, healthy: true }),
  )
  expect(await listed()).toHaveLength(2)

  await r.t.ask(`POST /nacos/v1/ns/instance?${AT}&ip=10.0.0.1&clusterName=east`)
  const rounds = () => nacos.asked('GET', '/nacos/v1/ns/catalog/services').length
  const before = rounds()
  await until('more rounds', () => rounds() > before + 2 || undefined)
  expect(nacos.writes).toMatchObject([
    { ip: '10.0.0.3', serviceName: 'SHOP@@orders', weight: '2.5', enabled: 'false' },
  ])

  hosts.shift()
  await until('the move', () => running.out[4])
  running.stop()
  expect(await running.code).toBe(0)
  expect(running.out.slice(3).toSorted()).toEqual([
    expect.stringMatching(/^Nacos \(dev\): add SHOP@@orders 10.0.0.1:80-mirror-\w+ healthy$/),
    expect.stringMatching(/^Rollcall \(dev\): remove SHOP@@orders 10.0.0.1:80-mirror-/),
  ])
  expect(await listed()).toContainEqual(expect.objectContaining({ ip: '10.0.0.1', metadata: {} }))
  expect(await listed()).toHaveLength(2)
})

test('reads only the lists of clients with --group, and prints no wrong password', async () => {
  await using r = await openRegistry({ fronts: ['nacos'] })
  await using nacos = await openNacos([host('10.0.0.1')])

  const { out } = await r.run([...nacos.words(), '--group', 'PAY', '--dry-run'])
  const refused = await r.run([...nacos.words('n0t-it'), '--dry-run'])

  expect(out).toEqual([expect.stringContaining('add PAY@@orders 10.0.0.1:80-mirror-')])
  expect(nacos.writes).toEqual([])
  expect(refused).toMatchObject({ code: 1, err: [expect.stringMatching(/403.*login has failed/)] })
  expect(refused.err.join()).not.toContain('n0t-it')
})

test('a dry run warns of a namespace in which Nacos lists nothing', async () => {
  await using r = await openRegistry({ fronts: ['nacos'] })
  await using nacos = await openNacos([])

  expect(await r.run([...nacos.words(), '--dry-run'])).toMatchObject({
    code: 0,
    err: [expect.stringContaining('nothing to copy in the namespace "dev"')],
  })
})

test.each([
  [['--ttl', '10m'], true],
  [['--ttl', '3m'], false],
  [['--ttl', '10m', '--only', 'to-rollcall'], false],
])('warns that Nacos shortens %j: %s', async (options, isWarned) => {
  await using r = await openRegistry({ fronts: ['nacos'] })
  await using nacos = await openNacos([host('10.0.0.1')])

  const running = r.begin([...nacos.words(), ...options])
  await until('the copy', () => running.out[0])
  running.stop()
  await running.code

  expect(running.err.join().includes('nacos.naming.client.expired.time=')).toBe(isWarned)
})
