/**
 * Mistakes with processes, members, disks and clocks.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { NODES } from '../deploy/guide-site.ts'
import { hang } from '../machine.ts'
import { innerPid } from '../switch.ts'
import { AGENT_HOST, BOOT_ID, SLOWLY } from './cluster.ts'
import type { Mistake } from './mistake.ts'
import { restartWith } from './option-mistakes.ts'
import { HEALTHY, instancesAt, register, without } from './truth.ts'

const BACKUPS = '/var/backups/rollcall'
/** A library that Node.js loads, and the folder in which a machine has its own copy. */
const LIBRARY = /\/\S+\/libm\.so\.6/.exec(readFileSync('/proc/self/maps', 'utf8'))?.[0] ?? ''
const INSTALL_LIBRARY = `install -D ${LIBRARY} /var/lib/libraries/libm.so.6`
const AHEAD_MS = 300_000

export const MACHINE_MISTAKES: readonly Mistake[] = [
  {
    name: 'the leader is killed',
    make: async (cluster) => {
      const [leader] = await cluster.roles()
      await cluster.stop(leader, 'SIGKILL')
      return {
        truth: without(leader),
        cause: new RegExp(`Check that ${leader} is running|${leader}:7070.*Start the node`),
        symptom: new RegExp(`Check that ${leader} is running`),
        remedy: () => cluster.start(leader),
      }
    },
  },
  {
    name: 'one node is stopped and forgotten',
    make: async (cluster) => {
      await cluster.stop('node1')
      return {
        truth: without('node1'),
        cause: /node1 has announced its stop.*start node1 again|node1:7070.*Start the node/,
        symptom: /node1 has announced its stop/,
        remedy: () => cluster.start('node1'),
      }
    },
  },
  {
    name: 'two nodes are killed, so the majority is lost',
    make: async (cluster) => {
      await cluster.stop('node1', 'SIGKILL')
      await cluster.stop('node3', 'SIGKILL')
      return {
        truth: { writes: [] },
        cause: /Check that node1 and node3 are running|node[13]:7070.*Start the node/,
        symptom: /Check that node1 and node3 are running.*accepts no writes/,
        remedy: () => cluster.start('node1', 'node3'),
      }
    },
  },
  {
    name: 'the process of one node is frozen',
    make: (cluster) => {
      const resume = hang(cluster.unit('node2'))
      return Promise.resolve({
        truth: { ...without('node2'), copies: 3 },
        cause: /The process of node2 may hang|The port of node2 is open, so its process may hang/,
        remedy: () => Promise.resolve(resume()),
      })
    },
  },
  {
    name: 'the etcd of a follower is frozen',
    make: async (cluster) => {
      const [, follower] = await cluster.roles()
      process.kill(cluster.etcdPid(follower), 'SIGSTOP')
      return {
        truth: { copies: 2, gaps: [] },
        cause: new RegExp(`etcd of ${follower}.* (hang|does not answer)|^${follower}: .*etcd`),
        remedy: () => cluster.restart(follower),
      }
    },
  },
  {
    name: 'a node is removed, so two voters are left',
    make: async (cluster) => {
      await cluster.admin('rollcall members remove node3')
      await cluster.stop('node3')
      cluster.servers = ['node1', 'node2']
      return {
        truth: without('node3'),
        cause: /two voting members.*start a third node/,
        remedy: async () => {
          await cluster.run('node3', 'rm -r /var/lib/rollcall')
          await cluster.start('node3')
          cluster.servers = NODES
        },
      }
    },
  },
  {
    name: 'a removed node is started again with its data',
    make: async (cluster) => {
      await cluster.stop('node2')
      await cluster.admin('rollcall members remove node2')
      await cluster.start('node2')
      return {
        truth: { copies: 2 },
        cause: /^node2: The member of this node was removed/,
        // The finding has all steps.
        remedy: () => Promise.resolve(),
      }
    },
  },
  {
    name: 'all voters run on one machine',
    isOnFirstDay: true,
    make: async (cluster) => {
      for (const host of NODES) await cluster.run(host, `umount ${BOOT_ID}`)
      return {
        truth: HEALTHY,
        cause: /The voters node1, node2 and node3 run on one machine/,
        level: 'note',
        remedy: async () => {
          for (const host of NODES) await cluster.run(host, `mount --bind /var/boot_id ${BOOT_ID}`)
          await cluster.restartInTurn(['node1', 'node2'])
        },
      }
    },
  },
  {
    name: 'the backup folder of one node belongs to root',
    make: async (cluster) => {
      await cluster.stop('node1')
      await cluster.run('node1', `rm -r ${BACKUPS}; install -d -m 0755 ${BACKUPS}`)
      await cluster.start('node1')
      return {
        truth: HEALTHY,
        harm: async () => expect(await cluster.run('node1', `ls ${BACKUPS}`)).toBe(''),
        cause: /^node1: The last backup to \/var\/backups\/rollcall failed.*permission/,
        remedy: async () => {
          await cluster.run('node1', `chown rollcall ${BACKUPS}`)
          // The node would retry only after a minute.
          await cluster.restart('node1')
          const list = (): Promise<string> => cluster.run('node1', `ls ${BACKUPS}/*.ndjson`)
          await until('node1 has a backup', list, SLOWLY)
        },
      }
    },
  },
  {
    name: 'the disk of one node is almost full',
    make: async (cluster) => {
      await cluster.run('node2', 'mount -o remount,size=$(($(du -sm /var | cut -f 1) + 10))m /var')
      return {
        truth: HEALTHY,
        cause: /^node2: The disk of the data folder .* has only \d+ MiB left/,
        remedy: () => cluster.run('node2', 'mount -o remount,size=4g /var'),
      }
    },
  },
  {
    name: 'one node may open only 1,024 files',
    make: async (cluster) => {
      // The shell that stands in for systemd reads this file.
      await cluster.run('node3', "echo 'ulimit -n 1024' >> /etc/rollcall/rollcall.env")
      await cluster.restart('node3')
      return {
        truth: HEALTHY,
        cause: /^node3: The process may open only 1024 files.*LimitNOFILE/,
        remedy: async () => {
          await cluster.run('node3', "sed -i '/^ulimit/d' /etc/rollcall/rollcall.env")
          await cluster.restart('node3')
        },
      }
    },
  },
  {
    name: 'the clock of one node is five minutes ahead',
    make: async (cluster) => {
      // Namespaces share the wall clock, so only the node's process gets another time.
      const shift = `const { now } = Date; Date.now = () => now() + ${AHEAD_MS}`
      await cluster.run('node2', `echo '${shift}' > /var/clock.cjs`)
      return {
        remedy: await restartWith(cluster, 'node2', ['NODE_OPTIONS', '--require=/var/clock.cjs']),
        truth: HEALTHY,
        harm: async () => {
          await register(cluster, 'node2', '/registry/v1/services/dated/instances/one')
          const [instance] = await instancesAt(cluster, 'node2', 'dated')
          expect(instance?.registeredAt).toBeGreaterThan(systemClock.wallMs() + AHEAD_MS / 2)
        },
        cause: /The clock of node2 is 5 min ahead/,
      }
    },
  },
  {
    name: 'a node still runs a library that an update has replaced',
    make: async (cluster) => {
      await cluster.run('node1', INSTALL_LIBRARY)
      const remedy = await restartWith(cluster, 'node1', ['LD_LIBRARY_PATH', '/var/lib/libraries'])
      await cluster.run('node1', INSTALL_LIBRARY)
      return {
        truth: HEALTHY,
        harm: () => Promise.resolve(expectDeletedLibrary(innerPid(cluster.unit('node1')))),
        cause: /^node1: The node still runs files that have been replaced.*libm\.so\.6/,
        level: 'note',
        remedy,
      }
    },
  },
  {
    name: 'an agent still runs a library that an update has replaced',
    isSlow: true,
    make: async (cluster) => {
      await cluster.stop(AGENT_HOST)
      await cluster.run(AGENT_HOST, INSTALL_LIBRARY)
      await cluster.run(
        AGENT_HOST,
        'echo LD_LIBRARY_PATH=/var/lib/libraries >> /etc/rollcall/agent.env',
      )
      const agent = cluster.launch(AGENT_HOST)
      await until('the agent runs', () => agent.output.length > 0 || undefined)
      await cluster.run(AGENT_HOST, INSTALL_LIBRARY)
      return {
        truth: HEALTHY,
        harm: () => Promise.resolve(expectDeletedLibrary(innerPid(agent))),
        cause: /The agent on web1 still runs files that a recent update has replaced/,
        level: 'note',
        remedy: async () => {
          await cluster.stop(AGENT_HOST, 'SIGUSR2')
          cluster.launch(AGENT_HOST)
        },
      }
    },
  },
]

function expectDeletedLibrary(pid: number): void {
  expect(readFileSync(`/proc/${pid}/maps`, 'utf8')).toContain('libm.so.6 (deleted)')
}
