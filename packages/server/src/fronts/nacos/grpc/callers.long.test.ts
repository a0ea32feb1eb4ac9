import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { hashToken, parseTlsFiles } from '../../../security/index.ts'
import { accessText, withLimits } from '../../../testing/security/access.ts'
import { memoryAudit, setUpApp, setUpNacosGrpc } from '../../../testing/index.ts'

const RULES = accessText({ web: [{ area: 'services', prefix: 'web', may: 'write' }] })
const QUERY = { serviceName: 'web' }
const instance = (serviceName: string, type = 'registerInstance') => ({
  serviceName,
  type,
  instance: { ip: '10.0.0.1', port: 1 },
})

test('a token is in use while its connection is open, and its expiry resets the connection', async () => {
  await using t = await setUpApp({ fronts: ['nacos'], access: RULES })
  await using grpc = await setUpNacosGrpc(t)
  const [hash, startMs] = [hashToken('web'), t.clock.wallMs()]
  const expireIn = (ms: number) => {
    const dated = { hash, expires: new Date(startMs + ms).toISOString() }
    t.accessFile?.write(RULES.replace(`"${hash}"`, JSON.stringify(dated)))
  }
  const lastUse = () => (t.options.tokenUses?.noteOpen(), t.options.tokenUses?.notes.get(hash)?.use)
  expireIn(2_000)
  const client = await grpc.connect({ token: 'web', acknowledges: false })
  await client.ask('InstanceRequest', instance('web'))
  expireIn(5_000)
  await t.clock.advance(4_000)
  await client.ask('HealthCheckRequest')
  expect(lastUse()).toMatchObject({ at: startMs + 4_000, address: '127.0.0.1' })
  await t.clock.advance(1_000)
  await client.nextPush('ConnectResetRequest')
  await expect(client.ask('ServiceQueryRequest', QUERY)).rejects.toThrow(/403.*expired/)
  await t.clock.advance(3_000)
  await client.closed
  expect([lastUse()?.at, t.ids().length]).toEqual([startMs + 6_000, 1])
})

test('a connection serves a client with eight tokens, and refuses only a ninth token', async () => {
  const names = Array.from({ length: 9 }, (_, at) => `team${at}`)
  const rights = [{ area: 'services', prefix: '', may: 'read' }] as const
  const access = accessText(Object.fromEntries(names.map((name) => [name, rights])))
  await using t = await setUpApp({ fronts: ['nacos'], access })
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect()
  const codes = []
  for (const accessToken of [...names, 'team0']) {
    codes.push(
      (await client.call('ServiceQueryRequest', QUERY, { accessToken })).body['resultCode'],
    )
  }
  expect(codes).toEqual([200, 200, 200, 200, 200, 200, 200, 200, 500, 200])
})

test('each call counts for the rate of writes, and the audit log has writes and refusals', async () => {
  const auditLog = memoryAudit()
  await using t = await setUpApp({
    fronts: ['nacos'],
    access: withLimits(RULES, { web: { writesPerSecond: 2 } }),
    auditLog,
  })
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect({ token: 'web' })
  const code = async (body: ReturnType<typeof instance>) =>
    (await client.call('InstanceRequest', body)).body['errorCode']
  const codes = [
    await code(instance('web')),
    await code(instance('web', 'deregisterInstance')),
    await code(instance('db')),
  ]
  for (const n of [1, 2, 3]) codes.push(await code(instance(`web${n}`)))
  expect([...codes.slice(0, 4), codes[5]]).toEqual([0, 0, 403, 0, 503])
  const by = { principal: 'web', address: '127.0.0.1' }
  expect(auditLog.lines.slice(0, 3)).toMatchObject([
    by,
    by,
    { ...by, result: 'forbidden', operation: 'connected.register' },
  ])
  expect(auditLog.lines.at(-1)).toMatchObject({ ...by, result: 'rate_limited' })
  await t.clock.advance(2_000)
  expect(await code(instance('web3'))).toBe(0)
})

test('new certificates hold at once, and end only the connections of a removed authority', async () => {
  const [old, next] = [await createAuthority('Old'), await createAuthority('Next')]
  const file = (text: string) => ({ option: '', path: '', text })
  const filesOf = async (authority: typeof old, clientCa: string) => {
    const { cert, key } = await authority.server()
    return parseTlsFiles({ cert: file(cert), key: file(key), clientCa: file(clientCa) })
  }
  const listeners: (() => void)[] = []
  const files = {
    current: await filesOf(old, `${old.ca}\n${next.ca}`),
    onChange: (listener: () => void) => void listeners.push(listener),
  }
  const access = RULES.replace('"tokens"', '"certificate":"web.example.org","tokens"')
  await using t = await setUpApp({ fronts: ['nacos'], access, tls: { files, allowsPlain: false } })
  await using grpc = await setUpNacosGrpc(t)
  const join = async ({ ca }: typeof old, issuer: typeof old, name = 'web') => {
    const { cert, key } = await issuer.client(name, { names: [`${name}.example.org`] })
    const client = await grpc.connect({ tls: { ca, cert, key } })
    await client.ask('InstanceRequest', instance('web'))
    return client
  }
  const [dropped, kept] = [await join(old, old), await join(old, next)]
  await expect(join(old, old, 'other')).rejects.toThrow('No principal has the certificate')
  files.current = await filesOf(next, next.ca)
  for (const listener of listeners) listener()
  await dropped.closed
  await kept.ask('ServiceQueryRequest', QUERY)
  await join(next, next)
  await expect(join(next, old)).rejects.toThrow('403')
})

test.each([
  ['InstanceRequest', instance('web', 'deregisterInstance'), 'connected.cancel'],
  [
    'BatchInstanceRequest',
    { serviceName: 'web', type: 'batchRegisterInstance', instances: [{ ip: '10.0.0.1', port: 2 }] },
    'connected.register',
  ],
])('a %s that ends a drain logs that before the cancel', async (type, body, operation) => {
  const auditLog = memoryAudit()
  await using t = await setUpApp({ fronts: ['nacos'], access: RULES, auditLog })
  await using grpc = await setUpNacosGrpc(t)
  const client = await grpc.connect({ token: 'web' })
  await client.ask('InstanceRequest', instance('web'))
  const [id = ''] = t.ids()
  t.plane.set(t.ref({ id }), { statusOverride: 'out_of_service', protocol: 'nacos' })
  auditLog.lines.length = 0

  await client.ask(type, body)

  expect(auditLog.lines.filter((line) => line.id === id)).toMatchObject([
    { principal: 'web', operation: 'instances.set', action: 'lift', result: 'ok' },
    { principal: 'web', operation, result: 'ok' },
  ])
})
