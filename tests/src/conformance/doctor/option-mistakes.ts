/**
 * Mistakes in the options of nodes, and in the operator's list of servers.
 *
 * @module
 */

import type { Diagnosis } from '@rollcall/protocol'
import { expect } from 'vitest'
import { NODES, type Host } from '../deploy/guide-site.ts'
import type { Cluster } from './cluster.ts'
import type { Mistake } from './mistake.ts'
import { gapsAround, HEALTHY, instancesAt, register, without } from './truth.ts'

const OTHER_SECRET = 'the-secret-of-the-staging-cluster'
const CONFIG = '/etc/rollcall/rollcall.yaml'

export const OPTION_MISTAKES: readonly Mistake[] = [
  {
    name: 'one node has another env',
    isSlow: true,
    make: async (cluster) => {
      const remedy = await restartWith(cluster, 'node3', ['ROLLCALL_ENV', 'prod'])
      return {
        truth: { ...HEALTHY, gaps: gapsAround('node3') },
        cause: /env is "prod" on node3/,
        remedy,
      }
    },
  },
  lacksPort({ option: 'dns', variable: 'ROLLCALL_DNS', port: 8600 }),
  lacksPort({ option: 'nacosGrpc', variable: 'ROLLCALL_NACOS_GRPC', port: 8070 }),
  {
    name: 'one node has a lower limit for instances',
    make: async (cluster) => {
      // Earlier mistakes have left instances, and a node without room for its own does not start.
      const { body } = await cluster.request('node2', '/registry/v1/doctor')
      const limit = `${((JSON.parse(body) as Diagnosis).observations?.instances.count ?? 0) + 17}`
      const remedy = await restartWith(cluster, 'node2', ['ROLLCALL_LIMITS_INSTANCES_MAX', limit])
      for (let number = 1; number <= 40; number += 1)
        await register(cluster, 'node1', `/registry/v1/services/many/instances/many-${number}`)
      return {
        truth: { writes: NODES, copies: 3 },
        harm: async () => {
          expect(await instancesAt(cluster, 'node1', 'many')).toHaveLength(40)
          expect((await instancesAt(cluster, 'node2', 'many')).length).toBeLessThan(40)
        },
        cause: /node2 has reached limits\.instancesMax.*get only \d+ of \d+ instances/,
        remedy,
      }
    },
  },
  {
    name: 'one node advertises the address of another machine',
    make: async (cluster) => ({
      remedy: await restartWith(cluster, 'node3', ['ROLLCALL_ADVERTISE', 'web2:7070']),
      truth: {},
      harm: async () => expect(await cluster.connects('node1', 'web2', 7070)).toBe(false),
      cause: /cannot reach node3 at web2:7070.*--advertise/,
    }),
  },
  {
    name: 'a voter is restarted without the option raft',
    make: async (cluster) => {
      await cluster.run('node3', `sed -i '/^raft:/d' ${CONFIG}`)
      await cluster.restart('node3')
      return {
        truth: { copies: 2 },
        cause: /node3 has a vote in the catalog, but runs without --raft/,
        remedy: async () => {
          await cluster.installFiles(['node3'], 'rollcall.yaml')
          await cluster.restart('node3')
        },
      }
    },
  },
  {
    name: 'one node has a loopback address for raft',
    make: async (cluster) => ({
      remedy: await restartWith(cluster, 'node3', ['ROLLCALL_RAFT', '127.0.0.1:7071']),
      truth: {},
      harm: async () => expect(await cluster.connects('node1', 'node3', 7071)).toBe(false),
      cause: /cannot reach node3 at 127\.0\.0\.1:7071.*its own member.*--raft/,
    }),
  },
  {
    name: 'one node has another cluster secret',
    make: async (cluster) => ({
      remedy: await restartWith(cluster, 'node3', ['ROLLCALL_CLUSTER_SECRET', OTHER_SECRET]),
      truth: { writes: ['node1', 'node2'], copies: 2 },
      cause: /"?node3"? runs at node3:7070.*secret/,
    }),
  },
  {
    name: 'one node has another cluster secret on the first day',
    isOnFirstDay: true,
    make: async (cluster) => {
      await cluster.set('node2', 'ROLLCALL_CLUSTER_SECRET', OTHER_SECRET)
      return {
        truth: { writes: [] },
        cause: /runs at node2:7070.*secret/,
        remedy: () => restartWithout(cluster, 'node2', 'ROLLCALL_CLUSTER_SECRET'),
      }
    },
  },
  {
    name: 'the list of nodes has a typing error on the first day',
    isOnFirstDay: true,
    make: async (cluster) => {
      for (const host of NODES)
        await cluster.set(host, 'ROLLCALL_JOIN', 'node1:7070,node2:7070,node3:7070,nod4:7070')
      return {
        truth: { writes: [], gaps: [] },
        cause: /all nodes in --join.*nod4:7070/,
        remedy: () =>
          Promise.all(NODES.map((host) => restartWithout(cluster, host, 'ROLLCALL_JOIN'))),
      }
    },
  },
  {
    name: 'one node has another zone, and starts before the others',
    make: async (cluster) => {
      await Promise.all(NODES.map((host) => cluster.stop(host)))
      await cluster.set('node3', 'ROLLCALL_ZONE', 'west')
      await cluster.start('node3')
      await cluster.start('node1', 'node2')
      return {
        truth: {},
        cause: /"node3".* runs in site "west" instead of "default".*--zone/,
        remedy: () => restartWithout(cluster, 'node3', 'ROLLCALL_ZONE'),
      }
    },
  },
  {
    name: 'one node has another zone, and refuses to start',
    make: async (cluster) => {
      await cluster.stop('node2')
      await cluster.set('node2', 'ROLLCALL_ZONE', 'west')
      await cluster.launch('node2').waitForEnd()
      expect(cluster.unit('node2').output).toContain('start it with --zone default')
      return {
        truth: without('node2'),
        cause: /--zone/,
        symptom: /node2 has announced its stop/,
        remedy: () => restartWithout(cluster, 'node2', 'ROLLCALL_ZONE'),
      }
    },
  },
  {
    name: 'the old cluster secret is still accepted',
    make: async (cluster) => ({
      remedy: await restartWith(cluster, 'node1', ['ROLLCALL_OLD_CLUSTER_SECRET', OTHER_SECRET]),
      truth: HEALTHY,
      cause: /^node1: The node still accepts the old cluster secret/,
    }),
  },
  {
    name: 'one node still accepts clients without TLS',
    make: async (cluster) => ({
      remedy: await restartWith(cluster, 'node2', ['ROLLCALL_TLS_ALLOW_PLAIN', 'true']),
      truth: HEALTHY,
      harm: async () => {
        await cluster.admin('unset ROLLCALL_CA; rollcall whoami --server http://node2:7070')
      },
      cause: /^node2: .*also without TLS.*--tls-allow-plain/,
    }),
  },
  {
    name: 'no backup is scheduled',
    isOnFirstDay: true,
    make: async (cluster) => {
      for (const host of NODES) await cluster.run(host, `sed -i 's/^backup/# &/' ${CONFIG}`)
      return {
        truth: HEALTHY,
        harm: async () => expect(await cluster.run('node1', 'ls /var/backups/rollcall')).toBe(''),
        cause: /No node has a schedule for backups.*--backup-dir/,
        level: 'note',
        remedy: async () => {
          await cluster.installFiles(NODES, 'rollcall.yaml')
          await cluster.restartInTurn()
        },
      }
    },
  },
  {
    name: 'the list of servers has a node of another cluster',
    changesCluster: true,
    make: async (cluster) => {
      await cluster.admin('rollcall cert renew --add node4')
      await cluster.installNode('node4')
      await cluster.set('node4', 'ROLLCALL_JOIN', 'node4:7070')
      await cluster.set('node4', 'ROLLCALL_CLUSTER_SECRET', OTHER_SECRET)
      await cluster.start('node4')
      await cluster.untilReady('node4')
      cluster.servers = ['node4', ...NODES]
      return {
        truth: HEALTHY,
        harm: async () => {
          const { status } = await cluster.request('node4', `/registry/v1/kv/${cluster.keys[0]}`)
          expect(status).toBe(404)
        },
        cause: /2 clusters that do not know each other.*node4.*Correct the list of servers/,
        remedy: () => Promise.resolve((cluster.servers = NODES)),
      }
    },
  },
]

/** Restarts a node with a variable. Returns the function that restarts it without the variable. */
export async function restartWith(
  cluster: Cluster,
  host: Host,
  [name, value]: readonly [string, string],
): Promise<() => Promise<void>> {
  await cluster.set(host, name, value)
  await cluster.restart(host)
  return () => restartWithout(cluster, host, name)
}

async function restartWithout(cluster: Cluster, host: Host, name: string): Promise<void> {
  await cluster.unset(host, name)
  await cluster.restart(host)
}

function lacksPort(lack: { option: string; variable: string; port: number }): Mistake {
  const { option, variable, port } = lack
  return {
    name: `one node lacks the option ${option}`,
    changesCluster: true,
    isOnFirstDay: true,
    isSlow: true,
    make: async (cluster) => {
      for (const host of ['node1', 'node2'] as const)
        await cluster.set(host, variable, `0.0.0.0:${port}`)
      return {
        truth: HEALTHY,
        harm: async () => {
          expect(await cluster.connects('web1', 'node1', port)).toBe(true)
          expect(await cluster.connects('web1', 'node3', port)).toBe(false)
        },
        cause: new RegExp(`${option} is not set on node3`),
        remedy: () => restartWith(cluster, 'node3', [variable, `0.0.0.0:${port}`]),
      }
    },
  }
}
