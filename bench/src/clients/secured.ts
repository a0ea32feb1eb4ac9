/**
 * What rights and TLS cost, for reads and renewals of the SDK.
 *
 * @module
 */

import { createHash } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority } from '@rollcall/runtime/testing'
import { Leftovers } from '../tools/leftovers.ts'
import type { Bench, Row, Scenario } from '../suite/scenario.ts'
import { temporaryFolder } from '../tools/temporary-folder.ts'
import { counted, filledNode, loadOf, READ, RENEW_BY_SDK } from './calls.ts'
import { compare, startBare, underWrk, type Contest } from './contest.ts'
import { filled, requestOf, SERVICES, TOKEN, type Request } from './requests.ts'

/** Each service has its own principal. Its token is as long as that of `root`. */
export const TEAM_TOKEN = `${TOKEN.slice(0, -3)}{service}`
export const POLICY = [
  { area: 'services', prefix: 'orders-{service}', env: 'default', may: 'write' },
  { area: 'services', prefix: 'orders-{service}-internal', may: 'none' },
  { area: 'services', prefix: 'team-{service}-', env: 'staging', may: 'write' },
  { area: 'services', prefix: 'infra.machine', may: 'write' },
  { area: 'services', prefix: '', may: 'read' },
  { area: 'keys', prefix: 'config/orders-{service}/', may: 'write' },
  { area: 'keys', prefix: 'config/orders-{service}/root', may: 'none' },
  { area: 'keys', prefix: 'config/shared/', may: 'read' },
  { area: 'namespaces', prefix: 'shop/orders-{service}', may: 'write' },
  { area: 'coordination', prefix: 'orders-{service}', may: 'write' },
]
const CALLS = [READ, RENEW_BY_SDK]

export const securedScenarios: readonly Scenario[] = [
  { name: 'rights', about: '1,000 principals with 10,000 rules, beside one token', run: rights },
  { name: 'tls', about: 'reads and renewals over TLS, beside a bare node:https', run: tls },
]

async function rights(bench: Bench): Promise<Row[]> {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'access.json')
  await writeFile(file, accessText(TEAM_TOKEN))
  await using node = await filledNode(bench.command, ['--access', file])
  await using plain = await filledNode(bench.command)
  const contests: Contest[] = []
  for (const call of CALLS) {
    const request = requestOf('SDK', call)
    const ours = underWrk(bench, node, await loadOf(node, ofTeams(request), call.answer))
    const theirs = underWrk(bench, plain, await loadOf(plain, request, call.answer))
    contests.push({
      measure: `${call.what}, SDK, 1,000 principals with 10,000 rules`,
      ours: { ...counted(node, ours, call), warmUpSeconds: 2 },
      rivals: [
        {
          name: 'one token',
          target: 0.9,
          side: { ...counted(plain, theirs, call), warmUpSeconds: 2 },
        },
      ],
    })
  }
  return await compare(bench, ...contests)
}

async function tls(bench: Bench): Promise<Row[]> {
  await using started = new Leftovers()
  const file = join(started.use(await temporaryFolder()).path, 'node.pem')
  const { cert, key } = await (await createAuthority()).server()
  await writeFile(file, cert + key)
  const args = ['--tls-cert', file, '--tls-key', file, '--tls-allow-plain']
  const node = started.use(await filledNode(bench.command, args))
  const secure = { pid: node.pid, url: node.url.replace('http:', 'https:') }
  const contests: Contest[] = []
  for (const call of CALLS) {
    const load = await loadOf(node, requestOf('SDK', call), call.answer)
    const bare = started.use(await startBare(load.answer, { cert, key }))
    contests.push({
      measure: `${call.what}, SDK, over TLS`,
      ours: { ...counted(node, underWrk(bench, secure, load), call), warmUpSeconds: 2 },
      rivals: [{ name: 'node:https', target: 1, side: underWrk(bench, bare, load) }],
    })
  }
  return await compare(bench, ...contests)
}

/** Gives a request the token of the principal of its service. */
export function ofTeams(request: Request): Request {
  const headers = request.headers.map(
    ([name, value]) => [name, value.replace(TOKEN, TEAM_TOKEN)] as const,
  )
  return { ...request, headers }
}

/** An access file with 10,000 rules. `token` is the template of the tokens of its 1,000 principals. */
export function accessText(token: string): string {
  const teams = Array.from({ length: SERVICES }, (_, n) => {
    const hash = createHash('sha256').update(filled(token, n)).digest('hex')
    return {
      principal: `"team-${n}": { "tokens": ["sha256:${hash}"], "policies": ["team-${n}"] }`,
      policy: `"team-${n}": ${filled(JSON.stringify(POLICY), n)}`,
    }
  })
  const all = (part: 'principal' | 'policy') => teams.map((team) => team[part]).join(',\n')
  return `{ "principals": {\n${all('principal')} },\n"policies": {\n${all('policy')} } }`
}
