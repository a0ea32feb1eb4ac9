/**
 * Mistakes with tokens, access files and certificates.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { NODES, type Host } from '../deploy/guide-site.ts'
import { AGENT_HOST, SLOWLY, type Cluster } from './cluster.ts'
import type { Mistake } from './mistake.ts'
import { HEALTHY, instancesAt } from './truth.ts'

const ACCESS = '/etc/rollcall/access.yaml'
const CERTIFICATE = ['tls.crt', 'tls.key'] as const

export const CREDENTIAL_MISTAKES: readonly Mistake[] = [
  {
    name: 'the token of a running agent is revoked',
    isSlow: true,
    make: async (cluster) => {
      await untilListed(cluster, AGENT_HOST)
      for (const host of NODES) await cluster.run(host, `sed -i '/^  agents:/d' ${ACCESS}`)
      return {
        truth: HEALTHY,
        harm: async () => expect(await statusForAgents(cluster, 'node1')).toBe('401'),
        cause: refusalOf(cluster, AGENT_HOST),
        remedy: async () => {
          await cluster.installFiles(NODES, 'access.yaml')
          await forgetRefusals(cluster)
          await untilListed(cluster, AGENT_HOST)
        },
      }
    },
  },
  {
    name: 'a new agent has a wrong token',
    isSlow: true,
    make: async (cluster) => {
      await cluster.installAgent('web2')
      await cluster.run('web2', 'echo the-token-of-staging > /etc/rollcall/agent.token')
      cluster.launch('web2')
      return {
        truth: HEALTHY,
        harm: async () => expect(await isListed(cluster, 'web2')).toBe(false),
        cause: refusalOf(cluster, 'web2'),
        remedy: async () => {
          await cluster.installAgent('web2')
          await untilListed(cluster, 'web2')
          await forgetRefusals(cluster)
        },
      }
    },
  },
  {
    name: 'one node has an outdated access file',
    make: async (cluster) => {
      await cluster.run('node2', `sed -i '/^  prometheus:/d' ${ACCESS}`)
      return {
        truth: HEALTHY,
        harm: async () => {
          expect(await statusWith(cluster, 'node1', 'prometheus/token')).toBe('200')
          expect(await statusWith(cluster, 'node2', 'prometheus/token')).toBe('401')
        },
        cause: /different access files \(.*\w+ on node2[;)]/,
        remedy: async () => {
          await cluster.installFiles(['node2'], 'access.yaml')
          await forgetRefusals(cluster, ['node2'])
        },
      }
    },
  },
  {
    name: 'the access file of one node has a syntax error',
    make: async (cluster) => {
      await cluster.run('node1', `echo '  broken: [' >> ${ACCESS}`)
      return {
        truth: HEALTHY,
        cause: /^node1: .*access\.yaml.*cannot start again/s,
        remedy: () => cluster.installFiles(['node1'], 'access.yaml'),
      }
    },
  },
  {
    name: 'a renewed certificate is installed without its key',
    make: async (cluster) => {
      await cluster.admin('rollcall cert renew')
      await cluster.installFiles(['node3'], 'tls.crt')
      return {
        truth: HEALTHY,
        cause: /^node3: .*key.*would fail after a restart/,
        remedy: () => cluster.installFiles(NODES, ...CERTIFICATE),
      }
    },
  },
  {
    name: 'the certificate expires in a week',
    make: async (cluster) => {
      await cluster.admin('rollcall cert renew --valid 7d')
      await cluster.installFiles(NODES, ...CERTIFICATE)
      return {
        truth: HEALTHY,
        cause: /The certificate of .* expires on \d{4}-\d\d-\d\d; replace it/,
        remedy: async () => {
          await cluster.admin('rollcall cert renew')
          await cluster.installFiles(NODES, ...CERTIFICATE)
        },
      }
    },
  },
  {
    name: 'the certificate lacks the name of a fourth node',
    changesCluster: true,
    make: async (cluster) => {
      await cluster.installNode('node4')
      await cluster.set('node4', 'ROLLCALL_JOIN', 'node1:7070,node2:7070,node3:7070,node4:7070')
      await cluster.start('node4')
      const joined = "curl --fail --silent --noproxy '*' 'http://node4:7070/readyz?catalog=1'"
      await until('node4 has joined', () => cluster.admin(joined), SLOWLY)
      return {
        truth: HEALTHY,
        harm: async () => expect((await cluster.request('node4', '/healthz')).status).toBe(0),
        cause: /^node4: The certificate of --tls-cert is not valid for node4/,
        // The finding quotes the command that adds the name.
        remedy: async () => {
          await cluster.installFiles([...NODES, 'node4'], ...CERTIFICATE)
          await cluster.untilReady('node4')
        },
      }
    },
  },
]

function refusalOf(cluster: Cluster, host: Host): RegExp {
  const { address } = cluster.site.on(host)
  return new RegExp(`from ${address}, whose token is wrong, revoked or expired`)
}

/** A node reports a refusal for five more minutes. The restart saves the test that time. */
function forgetRefusals(cluster: Cluster, hosts: readonly Host[] = NODES): Promise<void> {
  return cluster.restartInTurn(hosts)
}

function statusForAgents(cluster: Cluster, host: Host): Promise<string> {
  return statusWith(cluster, host, 'agent/agent.token')
}

/** Returns the HTTP status of a read with a token from the operator's folder. */
function statusWith(cluster: Cluster, host: Host, tokenFile: string): Promise<string> {
  return cluster.admin(
    `curl --silent --noproxy '*' --output /dev/null --write-out '%{http_code}' --cacert "$ROLLCALL_CA" \
      --header "Authorization: Bearer $(cat ${tokenFile})" https://${host}:7070/registry/v1/whoami`,
  )
}

async function isListed(cluster: Cluster, host: Host): Promise<boolean> {
  return (await instancesAt(cluster, 'node1', 'infra.machine')).some(({ id }) => id === host)
}

async function untilListed(cluster: Cluster, host: Host): Promise<void> {
  await until(`${host} is listed`, async () => (await isListed(cluster, host)) || undefined, SLOWLY)
}
