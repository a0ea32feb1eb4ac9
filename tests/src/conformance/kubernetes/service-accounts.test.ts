/** A pod registers with the token of its service account, which a real kube-apiserver has issued. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { AuditLine } from '@rollcall/protocol'
import { temporaryFolder, until, type TemporaryFolder } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runCli, runCliJson, startCli } from '../../support/run-cli.ts'
import { startServer } from '../../support/spawn-server.ts'
import { startApiServer, type ApiServer } from '../../../../bench/src/tools/kube-apiserver.ts'

const ROOT_TOKEN = 'the-token-of-the-operator'
const ACCOUNTS = '/api/v1/namespaces/pay/serviceaccounts'
const SUBJECT = 'system:serviceaccount:pay:api@k8s'
/** It may have to download the program. */
const START_WITHIN_MS = 600_000

let folder: TemporaryFolder
let etcd: EtcdMembers
let kubernetes: ApiServer

beforeAll(async () => {
  folder = await temporaryFolder()
  etcd = await EtcdMembers.start({ members: 1 })
  kubernetes = await startApiServer(folder.path, etcd.endpoints.join())
  await kubernetes.call('/api/v1/namespaces', { metadata: { name: 'pay' } })
  for (const name of ['api', 'other']) await kubernetes.call(ACCOUNTS, { metadata: { name } })
}, START_WITHIN_MS)

afterAll(async () => {
  for (const part of [kubernetes, etcd, folder]) await part?.[Symbol.asyncDispose]()
})

async function fileWith(name: string, text: string): Promise<string> {
  await writeFile(join(folder.path, name), text)
  return join(folder.path, name)
}

/** The kubelet makes this request for a projected volume. */
async function tokenOf(
  account: string,
  audiences: readonly string[],
  at = kubernetes,
): Promise<string> {
  const { status } = await at.call<{ status: { token: string } }>(`${ACCOUNTS}/${account}/token`, {
    spec: { audiences, expirationSeconds: 600 },
  })
  return status.token
}

async function startNode(issuer: object, claims: object, env: Record<string, string> = {}) {
  const access = {
    issuers: { k8s: { url: kubernetes.url, audience: 'rollcall', ...issuer } },
    principals: { payments: { claims: [{ issuer: 'k8s', ...claims }], policies: ['payments'] } },
    policies: { payments: [{ area: 'services', prefix: 'pay-', may: 'write' }] },
  }
  const args = ['--access', await fileWith('access.yaml', JSON.stringify(access))]
  return startServer({ args, env: { ROLLCALL_TOKEN: ROOT_TOKEN, ...env } })
}

test('with the keys in a file, one service account registers, and no other token does', async () => {
  const keys = await fileWith('keys.json', JSON.stringify(await kubernetes.call('/openid/v1/jwks')))
  await using node = await startNode({ keys }, { sub: 'system:serviceaccount:pay:api' })
  const as = (token: string) => ({ ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN: token })

  await using _pod = startCli(
    ['register', 'pay-api', 'pod-1', '--address', 'http://127.0.0.1:8080'],
    {
      ROLLCALL_SERVER: node.url,
      ROLLCALL_TOKEN_FILE: await fileWith('token', await tokenOf('api', ['rollcall'])),
    },
  )
  const line = await until('the pod has registered', async () => {
    const { lines } = await runCliJson<{ lines: AuditLine[] }>(
      ['audit', '--name', 'pay-api'],
      as(ROOT_TOKEN),
    )
    return lines[0]
  })
  expect(line).toMatchObject({ principal: 'payments', subject: SUBJECT, id: 'pod-1', result: 'ok' })
  expect((await runCli(['instances', 'pay-api'], as(ROOT_TOKEN))).stdout).toContain('pod-1')

  const ofOther = await runCli(['whoami'], as(await tokenOf('other', ['rollcall'])))
  expect(ofOther.code).not.toBe(0)
  expect(ofOther.stderr).toContain('system:serviceaccount:pay:other')
  // Every pod has such a token, and it is meant for Kubernetes alone.
  const forKubernetes = await runCli(['whoami'], as(await tokenOf('api', [])))
  expect(forKubernetes.code).not.toBe(0)
  expect(forKubernetes.stderr).toContain('audience')
})

test('with discovery, a nested claim admits all service accounts of a namespace', async () => {
  const apiGroup = 'rbac.authorization.k8s.io'
  await kubernetes.call(`/apis/${apiGroup}/v1/clusterrolebindings`, {
    metadata: { name: 'open-discovery' },
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'system:service-account-issuer-discovery' },
    subjects: [{ apiGroup, kind: 'Group', name: 'system:unauthenticated' }],
  })
  const claims = { 'kubernetes.io': { namespace: 'pay' } }
  await using node = await startNode({}, claims, { NODE_EXTRA_CA_CERTS: kubernetes.ca })
  for (const account of ['api', 'other']) {
    const env = { ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN: await tokenOf(account, ['rollcall']) }
    expect(await runCliJson(['whoami'], env)).toMatchObject({
      principal: 'payments',
      subject: `system:serviceaccount:pay:${account}@k8s`,
    })
  }
})

test('two clusters with the same issuer are told apart by their keys', async () => {
  await using otherFolder = await temporaryFolder()
  // It shares the etcd, and so has the same service accounts.
  await using other = await startApiServer(otherFolder.path, etcd.endpoints.join(), kubernetes.url)
  const entryOf = async (name: string, cluster: ApiServer) => {
    const keys = await fileWith(
      `${name}.json`,
      JSON.stringify(await cluster.call('/openid/v1/jwks')),
    )
    return { url: kubernetes.url, audience: 'rollcall', keys }
  }
  const access = {
    issuers: { prod: await entryOf('prod', kubernetes), test: await entryOf('test', other) },
    principals: { payments: { claims: [{ issuer: 'prod' }], policies: ['agent'] } },
  }
  const args = ['--access', await fileWith('access.yaml', JSON.stringify(access))]
  await using node = await startServer({ args })
  const whoami = async (cluster: ApiServer) => {
    const token = await tokenOf('api', ['rollcall'], cluster)
    return runCli(['whoami'], { ROLLCALL_SERVER: node.url, ROLLCALL_TOKEN: token })
  }
  expect((await whoami(kubernetes)).stdout).toContain('pay:api@prod')
  expect((await whoami(other)).stderr).toMatch(/No principal matches .*pay:api@test/)
})
