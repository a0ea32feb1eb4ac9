/**
 * Mistakes in firewalls, names and links.
 *
 * @module
 */

import { expect } from 'vitest'
import { NODES, type Host } from '../deploy/guide-site.ts'
import type { Cluster } from './cluster.ts'
import type { Mistake } from './mistake.ts'
import { gapsAround, HEALTHY, untilTruth, without } from './truth.ts'

const REJECT = 'reject with tcp reset'
const NEW_CONNECTIONS = 'tcp flags & (syn | ack) == syn'

export const NETWORK_MISTAKES: readonly Mistake[] = [
  {
    name: 'port 7071 is closed on all nodes on the first day',
    isOnFirstDay: true,
    make: async (cluster) => {
      for (const host of NODES)
        await cluster.filter(host, 'input', 'iifname eth0 tcp dport 7071 drop')
      return {
        truth: { copies: 1, gaps: [] },
        cause: /cannot reach node\d:7071.*Open port 7071.*only node1 has a current copy/,
        remedy: () => cluster.openFirewall(...NODES),
      }
    },
  },
  {
    name: 'two of three members cannot join, since the first node rejects port 7071',
    isOnFirstDay: true,
    make: async (cluster) => {
      await cluster.filter('node1', 'input', `iifname eth0 tcp dport 7071 ${REJECT}`)
      return {
        truth: { copies: 1, gaps: [] },
        cause: /node2 and node3 cannot reach node1:7071.*only node1 has a current copy/,
        remedy: () => cluster.openFirewall('node1'),
      }
    },
  },
  {
    name: 'port 7070 of one node is closed to the other nodes on the first day',
    isOnFirstDay: true,
    make: async (cluster) => {
      const others = cluster.addresses('node1', 'node2')
      await cluster.filter('node3', 'input', `ip saddr ${others} tcp dport 7070 drop`)
      return {
        truth: { writes: [] },
        cause: /node1 and node2 cannot reach node3:7070.*Open port 7070/,
        remedy: () => cluster.openFirewall('node3'),
      }
    },
  },
  {
    name: 'port 7070 of one node drops the packets of the other nodes',
    make: async (cluster) => {
      const others = cluster.addresses('node1', 'node2')
      await cluster.filter('node3', 'input', `ip saddr ${others} tcp dport 7070 drop`)
      return {
        truth: { writes: NODES, copies: 3 },
        harm: () => expectClosed(cluster, ['node1', 'node3'], 7070),
        cause: /node1 and node2 cannot reach node3:7070.*Open port 7070/,
        remedy: () => cluster.openFirewall('node3'),
      }
    },
  },
  {
    name: 'port 7070 of one node rejects everybody',
    make: async (cluster) => {
      await cluster.filter('node1', 'input', `iifname eth0 tcp dport 7070 ${REJECT}`)
      return {
        truth: { ...without('node1'), copies: 3 },
        cause:
          /node2 and node3 cannot reach node1:7070.*Open port 7070|node1 is running, so check the name and the port/,
        symptom: /node2 and node3 cannot reach node1:7070/,
        remedy: () => cluster.openFirewall('node1'),
      }
    },
  },
  {
    name: 'port 7070 of one node is closed only to the workstation',
    make: async (cluster) => {
      const client = cluster.addresses('workstation')
      await cluster.filter('node2', 'input', `ip saddr ${client} tcp dport 7070 ${REJECT}`)
      return {
        truth: { ...without('node2'), copies: 3 },
        cause: /node2 is running, so check the name and the port from this machine/,
        remedy: () => cluster.openFirewall('node2'),
      }
    },
  },
  {
    name: 'one node may not connect to port 7070 of any other',
    make: async (cluster) => {
      await cluster.filter('node1', 'output', 'oifname eth0 tcp dport 7070 drop')
      return {
        truth: { writes: NODES, copies: 3 },
        harm: () => expectClosed(cluster, ['node1', 'node2'], 7070),
        cause: /node1 cannot reach node2:7070 or node3:7070.*Open port 7070/,
        remedy: () => cluster.openFirewall('node1'),
      }
    },
  },
  {
    name: 'port 7070 of one node is closed to new connections of the other nodes',
    make: async (cluster) => {
      const others = cluster.addresses('node1', 'node3')
      await cluster.filter(
        'node2',
        'input',
        `ip saddr ${others} tcp dport 7070 ${NEW_CONNECTIONS} drop`,
      )
      return {
        truth: HEALTHY,
        harm: () => expectClosed(cluster, ['node1', 'node2'], 7070),
        cause: /node1 and node3 cannot reach node2:7070.*Open port 7070/,
        remedy: () => cluster.openFirewall('node2'),
      }
    },
  },
  {
    name: 'port 7071 is closed between the two followers',
    make: async (cluster) => {
      const [leader, first, second] = await cluster.roles()
      await cluster.filter(
        first,
        'input',
        `ip saddr ${cluster.addresses(second)} tcp dport 7071 drop`,
      )
      await cluster.filter(
        second,
        'input',
        `ip saddr ${cluster.addresses(first)} tcp dport 7071 drop`,
      )
      return {
        truth: HEALTHY,
        harm: async () => {
          await cluster.stop(leader, 'SIGKILL')
          await untilTruth(cluster, { writes: [] })
          await cluster.start(leader)
        },
        cause: new RegExp(
          `${first} cannot reach ${second}:7071.*Open port 7071.*losing the leader ${leader} would stop all writes`,
        ),
        remedy: () => cluster.openFirewall(first, second),
      }
    },
  },
  {
    name: 'port 7071 of a follower rejects the other nodes',
    make: async (cluster) => {
      const [leader, follower] = await cluster.roles()
      await cluster.filter(follower, 'input', `iifname eth0 tcp dport 7071 ${REJECT}`)
      return {
        truth: { gaps: [] },
        harm: () => expectClosed(cluster, [leader, follower], 7071),
        cause: new RegExp(`node\\d and node\\d cannot reach ${follower}:7071.*Open port 7071`),
        remedy: () => cluster.openFirewall(follower),
      }
    },
  },
  {
    name: 'port 7071 is closed to new connections on all nodes',
    make: async (cluster) => {
      for (const host of NODES)
        await cluster.filter(host, 'input', `iifname eth0 tcp dport 7071 ${NEW_CONNECTIONS} drop`)
      return {
        truth: HEALTHY,
        harm: () => expectClosed(cluster, ['node1', 'node2'], 7071),
        cause: /cannot reach node\d:7071.*Open port 7071.*no member reaches a majority/,
        remedy: () => cluster.openFirewall(...NODES),
      }
    },
  },
  {
    name: 'one node is cut off from the other nodes, and still answers clients',
    make: async (cluster) => {
      await cluster.filter('node1', 'input', `ip saddr ${cluster.addresses('node2', 'node3')} drop`)
      return {
        truth: { ...without('node1'), gaps: gapsAround('node1') },
        cause: /node2 and node3 cannot reach node1:7070 or node1:7071.*Open ports 7070 and 7071/,
        remedy: () => cluster.openFirewall('node1'),
      }
    },
  },
  {
    name: 'the operator asks only a node that is cut off from the other nodes',
    make: async (cluster) => {
      const others = cluster.addresses('node1', 'node2')
      await cluster.filter('node3', 'input', `ip saddr ${others} drop`)
      cluster.servers = ['node3']
      return {
        truth: { ...without('node3'), gaps: gapsAround('node3') },
        cause: /node3 cannot reach node1:7070.*check the firewall/,
        remedy: async () => {
          await cluster.openFirewall('node3')
          cluster.servers = NODES
        },
      }
    },
  },
  {
    name: 'the network cable of one node is pulled',
    make: async (cluster) => {
      await cluster.run('node3', 'ip link set eth0 down')
      return {
        truth: without('node3'),
        cause: /node1 and node2 cannot reach node3:7070 or node3:7071|https:\/\/node3:7070/,
        remedy: () => cluster.run('node3', 'ip link set eth0 up'),
      }
    },
  },
  {
    name: 'one node cannot resolve the name of another',
    make: async (cluster) => {
      await cluster.run('node1', "sed -i.good '/ node3$/d' /etc/hosts")
      return {
        truth: HEALTHY,
        harm: () => expectClosed(cluster, ['node1', 'node3'], 7070),
        cause: /node1 cannot reach node3:7070.*the name does not resolve.*\/etc\/hosts/,
        remedy: () => cluster.run('node1', 'mv /etc/hosts.good /etc/hosts'),
      }
    },
  },
  {
    name: 'on one node, the name of a node leads to another node',
    make: async (cluster) => {
      const { address } = cluster.site.on('node1')
      await cluster.run('node2', `sed -i.good 's/.* node3$/${address} node3/' /etc/hosts`)
      return {
        truth: HEALTHY,
        cause: /node2 cannot reach node3:7070.*another node has its address.*\/etc\/hosts/,
        remedy: () => cluster.run('node2', 'mv /etc/hosts.good /etc/hosts'),
      }
    },
  },
  {
    name: 'the link between one node and the others drops large packets',
    make: async (cluster) => {
      const others = cluster.addresses('node1', 'node2')
      await cluster.filter('node3', 'input', `ip saddr ${others} meta length > 1400 drop`)
      return {
        truth: {},
        harm: async () => {
          const { code } = await cluster.site.shell(
            'node1',
            `curl --silent --noproxy '*' --max-time 2 --header "X-Padding: $(seq -s . 1000)" http://node3:7070/healthz`,
          )
          expect(code, 'the exit code of curl, which is 28 for a timeout').toBe(28)
        },
        cause: /node3.*large packets \(MTU\)/,
        remedy: () => cluster.openFirewall('node3'),
      }
    },
  },
]

async function expectClosed(
  cluster: Cluster,
  [from, to]: readonly [Host, Host],
  port: number,
): Promise<void> {
  expect(await cluster.connects(from, to, port), `${from} reaches ${to}:${port}`).toBe(false)
}
