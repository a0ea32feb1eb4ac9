/**
 * The faults of a cluster whose nodes run the members of etcd.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import { JOURNAL_WITHIN_MS, SENT_WITHIN_MS, type Loss } from '../model/instance.ts'
import { HANG_UP, PAUSE_ALL, PAUSE_LEADER } from './fault.ts'
import { hangUpOften } from './hang-up.ts'
import { MemberNodes } from './member-nodes.ts'
import { each, MEMBERS, type Begin, type Site } from './site.ts'
import { replaceOverSlowLink } from './slow-link.ts'

/** Starts three nodes, each with a member. */
export async function startWithOwnMembers(): Promise<Site> {
  const nodes = await MemberNodes.start()
  const losses: Loss[] = []

  const killLosing = async (node: number, lostMs: number): Promise<void> => {
    const fromMs = systemClock.monotonicMs() - lostMs
    await nodes.node(node).kill()
    losses.push({ node, fromMs, untilMs: systemClock.monotonicMs() })
  }
  const kill: Begin = async (members) => {
    await Promise.all(members.map((at) => killLosing(at, JOURNAL_WITHIN_MS)))
    // Each node may need the others to become ready.
    return () => Promise.all(members.map((at) => nodes.node(at).start()))
  }
  const stop: Begin = (members) => {
    const repairs = members.map((at) => nodes.node(at).suspend())
    return Promise.resolve(() => {
      for (const repair of repairs) repair()
      return Promise.resolve()
    })
  }
  const isolate: Begin = async (members) => {
    await each(members, (at) => nodes.part(at))
    await each(members, (at) => nodes.cutOff(at))
    return () =>
      each(members, async (at) => {
        await nodes.rejoin(at)
        nodes.mend(at)
      })
  }

  const wipe: Begin = async (members) => {
    // With two lost disks, the catalog would be lost.
    await nodes.untilComplete()
    await each(members, (at) => killLosing(at, SENT_WITHIN_MS))
    await each(members, (at) => nodes.node(at).wipe())
    return async () => {
      await each(members, (at) => nodes.node(at).start())
      await nodes.untilComplete()
    }
  }

  return {
    urls: nodes.urls,
    losses,
    leader: () => nodes.leader(),
    faults: {
      'kill member': kill,
      'kill two members': kill,
      'kill all members': () => kill(Array.from({ length: MEMBERS }, (_, at) => at)),
      'stop member': stop,
      'stop two members': stop,
      [PAUSE_LEADER]: stop,
      [PAUSE_ALL]: stop,
      'isolate member': isolate,
      'isolate two members': isolate,
      // The node still reaches the others.
      'part member': async (members) => {
        await each(members, (at) => nodes.part(at))
        return () => each(members, (at) => nodes.rejoin(at))
      },
      'kill etcd of member': (members) => {
        for (const at of members) nodes.node(at).killEtcd()
        return Promise.resolve(() => Promise.resolve())
      },
      'wipe member': wipe,
      'wipe member and kill it while it joins': async (members) => {
        const rejoin = await wipe(members)
        await each(members, (at) => nodes.node(at).launch())
        return async () => {
          await each(members, (at) => killLosing(at, JOURNAL_WITHIN_MS))
          await rejoin()
        }
      },
      'replace member over a slow link': replaceOverSlowLink(nodes, wipe),
      'cut off node': (members) => {
        for (const at of members) nodes.cutOff(at)
        return Promise.resolve(() => each(members, (at) => nodes.mend(at)))
      },
      [HANG_UP]: ([at = 0]) => {
        const { front } = nodes.node(at)
        return Promise.resolve(
          hangUpOften(() => {
            front.breakAll()
          }),
        )
      },
    },
    [Symbol.asyncDispose]: () => nodes[Symbol.asyncDispose](),
  }
}
