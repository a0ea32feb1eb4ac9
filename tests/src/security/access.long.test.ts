/** The access file on real nodes. */

import { createHash } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Diagnosis, PrincipalList } from '@rollcall/protocol'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { TestIssuer } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { runCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const entry = (name: string, policy: string) =>
  `  ${name}: { tokens: 'sha256:${createHash('sha256').update(name).digest('hex')}', policies: ${policy} }\n`
const OPERATORS = `principals:\n${entry('ops', 'operator')}`
const BOTH = OPERATORS + entry('team', 'reader')

const get = (node: Server, path: string, token: string) =>
  fetch(`${node.url}/registry/v1${path}`, { headers: { authorization: `Bearer ${token}` } })

async function risksAt(node: Server): Promise<string> {
  const { risks } = (await (await get(node, '/doctor', 'ops')).json()) as Diagnosis
  return risks.flatMap(({ check, message }) => (check === 'access' ? message : [])).join()
}

test('nodes follow their access files, and doctor reports a difference and a broken file', async () => {
  await using folder = await temporaryFolder()
  const [fileA, fileB] = [join(folder.path, 'a.yaml'), join(folder.path, 'b.yaml')]
  await Promise.all([writeFile(fileA, BOTH), writeFile(fileB, `# The same.\n${BOTH}`)])
  const env = { ROLLCALL_CLUSTER_SECRET: 'a secret that is long enough'.replaceAll(' ', '-') }
  await using a = await startServer({ env, args: ['--id', 'a', '--access', fileA] })
  await using b = await startServer({
    env,
    args: ['--id', 'b', '--access', fileB, '--peers', a.http],
  })
  expect(await risksAt(b)).toBe('')
  const watch = await get(a, '/watch?service=web', 'team')
  expect(watch.status).toBe(200)

  await writeFile(fileA, OPERATORS)
  await expect(watch.text()).rejects.toThrow('terminated')
  const statuses = [a, b].map(async (node) => (await get(node, '/services', 'team')).status)
  expect(await Promise.all(statuses)).toEqual([401, 200])
  const differing = await until(
    'the other node knows it',
    async () => (await risksAt(b)) || undefined,
  )
  const sumOf = (text: string) => createHash('sha256').update(text).digest('hex').slice(0, 12)
  expect(differing).toContain(`${sumOf(OPERATORS)} on a`)
  expect(differing).toContain(`${sumOf(`# The same.\n${BOTH}`)} on b`)
  const metrics = await fetch(`${b.url}/metrics`, { headers: { authorization: 'Bearer ops' } })
  expect(await metrics.text()).toContain('rollcall_risks{check="access"} 1')

  await writeFile(fileB, OPERATORS.replace('policies', 'polices'))
  await until('the node has read it', () => b.stderr.find((line) => line.includes('last good one')))
  expect(await risksAt(b)).toContain('b.yaml:2: a principal has the key "polices"')
  expect((await get(b, '/services', 'team')).status).toBe(200)

  await writeFile(fileB, OPERATORS)
  await until('the files are equal', async () => (await risksAt(a)) === '' || undefined)
})

test('a large file is read in another thread, with the same rights and the same problems', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.yaml')
  const many = Array.from({ length: 200 }, (_, at) => entry(`team-${at}`, 'own')).join('')
  const policies = `policies:\n  own: [{ area: services, prefix: '', may: read }]\n`
  await writeFile(file, OPERATORS + many + policies)
  await using node = await startServer({ args: ['--access', file] })
  const statuses = ['/services', '/doctor'].map((path) => get(node, path, 'team-199'))
  expect((await Promise.all(statuses)).map(({ status }) => status)).toEqual([200, 403])

  await writeFile(file, OPERATORS + many + policies.replace('read', 'look'))
  await until('the node has read it', () => node.stderr.find((one) => one.includes('last good')))
  expect(await risksAt(node)).toContain('access.yaml:204: "may" must be one of')
})

test('the last use of a token survives kill -9 of all nodes, and the loss of its own node', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.yaml')
  await writeFile(file, BOTH)
  const env = { ROLLCALL_CLUSTER_SECRET: 'a-secret-that-is-long-enough' }
  const args = ['--id', 'a', '--access', file]
  await using a = await startServer({ env, args })
  await using b = await startServer({
    env,
    args: ['--id', 'b', '--access', file, '--peers', a.http],
  })
  const listAt = async (node: Server) =>
    (await (await get(node, '/principals', 'ops')).json()) as PrincipalList
  expect(await listAt(b)).toMatchObject({
    complete: true,
    nodes: [{ id: 'a' }, { id: 'b' }],
    principals: [{ name: 'ops' }, { tokens: [{ unusedSince: expect.any(Number) }] }],
  })

  await (await get(b, '/services/web', 'team')).text()
  await until('the other node has stored the use', async () => {
    const stored = await readFile(join(a.data, 'token-uses.ndjson'), 'utf8').catch(() => '')
    return stored.match(/"node":"b"/g)?.length === 2 || undefined
  })
  await Promise.all([a.kill9(), b.kill9()])

  await using again = await startServer({ env, args, data: a.data, http: a.http })
  const { principals } = await listAt(again)
  expect(principals[1]?.tokens).toMatchObject([{ lastUse: { node: 'b', address: '127.0.0.1' } }])
})

test('a node that restarts while its issuer is down accepts its tokens, and doctor says so', async () => {
  await using folder = await temporaryFolder()
  await using idp = await TestIssuer.start()
  const file = join(folder.path, 'access.yaml')
  const team = '  team: { claims: { issuer: idp, groups: team }, policies: agent }\n'
  const issuers = `issuers: { idp: { url: '${idp.url}', audience: rollcall } }\n`
  await writeFile(file, issuers + OPERATORS + team)
  const options = { args: ['--id', 'a', '--access', file], data: join(folder.path, 'data') }
  const sign = (sub: string) => idp.sign({ sub, email: `${sub}@example.org`, groups: ['team'] })
  {
    await using first = await startServer(options)
    const { status } = await fetch(`${first.url}/registry/v1/services/web/instances/i`, {
      method: 'PUT',
      headers: { authorization: `Bearer ${await sign('ann')}`, 'content-type': 'application/json' },
      body: JSON.stringify({ addresses: ['http://127.0.0.1:1'], ttlMs: 600_000 }),
    })
    expect([status, await risksAt(first)]).toEqual([201, ''])
    await first.stop()
  }
  idp.state = 'failing'
  await using node = await startServer(options)
  const answer = await get(node, '/services/web/instances/i', await sign('bob'))
  expect(await answer.json()).toMatchObject({
    registeredBy: { principal: 'team', subject: 'ann@idp', user: 'ann@example.org' },
  })
  await until('doctor reports the issuer', async () =>
    /"idp" has a problem.*status 503.*last keys/.test(await risksAt(node)) ? true : undefined,
  )
})

test('a node does not start with the token of a team, also after its removal', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.yaml')
  const data = join(folder.path, 'data')
  const args = ['--access', file]
  const refusal = async () => {
    const server = ['server', '--http', '127.0.0.1:0', '--data', data, ...args]
    const { code, stderr } = await runCli(server, { ROLLCALL_TOKEN: 'team' })
    expect(code).toBe(2)
    return stderr
  }
  await writeFile(file, BOTH)
  expect(await refusal()).toContain('belongs to the principal "team"')
  {
    await using node = await startServer({ data, args, env: { ROLLCALL_TOKEN: 'own' } })
    await writeFile(file, OPERATORS + entry('own', 'reader'))
    await until(
      'doctor reports it',
      async () => (await risksAt(node)).includes('"own"') || undefined,
    )
    await writeFile(file, OPERATORS)
    await until(
      'it is refused',
      async () => (await get(node, '/kv', 'own')).status === 401 || undefined,
    )
    await node.stop()
  }
  expect(await refusal()).toContain('was once a token in the access file')
})
