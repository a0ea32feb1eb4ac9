/**
 * The faults of a cluster with an external etcd.
 *
 * @module
 */

import type { BalancerName } from './balancers.ts'
import { Cluster } from './cluster.ts'
import { HANG_UP, PAUSE_ALL, PAUSE_LEADER } from './fault.ts'
import { hangUpOften } from './hang-up.ts'
import { each, type Begin, type Site } from './site.ts'

/** Starts two nodes and the members of etcd that they use, optionally through a balancer. */
export async function startWithEtcd(balancer?: BalancerName): Promise<Site> {
  const cluster = await Cluster.start(balancer)
  const nodeOf = ([target = 0]: readonly number[]) => target % cluster.urls.length

  const kill: Begin = async (members) => {
    await Promise.all(members.map((at) => cluster.member(at).kill()))
    return () => each(members, (at) => cluster.member(at).start())
  }
  const stop: Begin = async (members) => {
    await each(members, (at) => cluster.member(at).signal('SIGSTOP'))
    return () => each(members, (at) => cluster.member(at).signal('SIGCONT'))
  }
  const isolate = (alsoFromNodes: boolean): Begin => {
    return async (members) => {
      await each(members, (at) => cluster.isolate(at, { alsoFromNodes }))
      return () => each(members, (at) => cluster.rejoin(at))
    }
  }

  return {
    urls: cluster.urls,
    leader: () => cluster.leader(),
    faults: {
      'kill member': kill,
      'stop member': stop,
      'isolate member': isolate(true),
      // The nodes still reach it.
      'part member': isolate(false),
      'kill two members': kill,
      'stop two members': stop,
      [PAUSE_LEADER]: stop,
      [PAUSE_ALL]: stop,
      'cut off node': (members) => {
        const node = nodeOf(members)
        cluster.cutOffNode(node)
        return Promise.resolve(() => Promise.resolve(cluster.mendNode(node)))
      },
      'kill node': async (members) => {
        const node = nodeOf(members)
        await cluster.killNode(node)
        return () => cluster.startNode(node)
      },
      [HANG_UP]: (members) => {
        const node = nodeOf(members)
        return Promise.resolve(
          hangUpOften(() => {
            cluster.hangUp(node)
          }),
        )
      },
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  }
}
