/**
 * Faults that were fixed. Each has a scripted scenario, which must fail when the fix is reverted.
 * `directed.long.test.ts` runs the same scenarios with the fixes.
 *
 * @module
 */

import { afterEach, expect, test } from 'vitest'
import { restoreAll } from './ablation/replace.ts'
import * as reverts from './ablation/reverts.ts'
import type { Invariant } from './checks/violation.ts'
import * as disks from './scenarios/directed-disks.ts'
import * as links from './scenarios/directed-links.ts'
import * as lives from './scenarios/directed-lives.ts'
import * as returns from './scenarios/directed-returns.ts'
import type { Scenario } from './scenarios/scenario.ts'
import { runScenario } from './scenarios/scenarios.ts'

/** The outcome must not depend on the seed. */
const SEEDS = [1, 2]

const FIXES: readonly (readonly [rule: string, revert: () => void, Scenario, Invariant])[] = [
  [
    'a starting node merges its disk with its peers',
    reverts.discardsDisk,
    disks.stoppedInTurns,
    'override',
  ],
  [
    'a disk has the tombstones',
    reverts.savesNoTombstones,
    disks.stoppedInTurns,
    'I4 cancelled shown',
  ],
  [
    'the ttl of an instance on disk runs while peers serve',
    reverts.ignoresDowntime,
    disks.deadOnOneDisk,
    'scenario',
  ],
  [
    'a start omits records whose end the peers may have dropped',
    reverts.peersForgetNothing,
    disks.oldDiskLast,
    'scenario',
  ],
  [
    'old records from disk are sent after a stop of all nodes',
    reverts.keepsAgedRecords,
    disks.downForDays,
    'scenario',
  ],
  ['a node remembers that it had peers', reverts.forgetsPeers, disks.firstNodeAlone, 'scenario'],
  [
    'a node that has not met its peers stamps every request',
    reverts.trustsOwnTable,
    disks.repeatedOnOldDisk,
    'scenario',
  ],
  ['batches contain hide times', reverts.batchesWithoutHideTimes, disks.deadOnOneDisk, 'scenario'],
  [
    'a later life has the hide time of its sender',
    reverts.hideTimesOnlyForNewKeys,
    returns.laterLifeHidden,
    'scenario',
  ],
  [
    'a booting node takes the hide times of its peers',
    reverts.bootsWithOwnHideTimes,
    lives.backFromStall,
    'scenario',
  ],
  [
    'an instance that its sender hides is no visible change',
    reverts.showsBeforeHiding,
    returns.laterLifeHidden,
    'I5 watcher',
  ],
  [
    'instances that register at any home reduce a loss',
    reverts.newcomersOnlyAtHome,
    returns.deployedElsewhere,
    'scenario',
  ],
  [
    'a home does not hold an instance that it has handed over',
    reverts.holdsAfterHandOver,
    returns.heldThenClaimed,
    'scenario',
  ],
  [
    'a stall does not renew the instances of other homes',
    reverts.stallRenewsAll,
    returns.stallBeforeHiding,
    'scenario',
  ],
  [
    'a goodbye ends only its own incarnation',
    reverts.goodbyeEndsLatest,
    returns.lateGoodbye,
    'flap',
  ],
  [
    'a goodbye does not remove the next process',
    reverts.continuesMembership,
    returns.lateGoodbye,
    'scenario',
  ],
  [
    'a link exists as long as its channel',
    reverts.goodbyeDropsLink,
    returns.lateGoodbye,
    'I1 converged',
  ],
  [
    'a member has a link before it is reached',
    reverts.linksOnlyReached,
    links.startBehindCut,
    'I3 false absence',
  ],
  [
    'a silent peer with an open channel receives changes',
    reverts.dropsQueueOfSilent,
    returns.mutePeer,
    'scenario',
  ],
  ['a relay has its own window of batches', reverts.routesShareWindow, links.slowRelay, 'scenario'],
  ['a broken channel drops its queue', reverts.keepsQueueOfDead, returns.deadPeerQueue, 'scenario'],
  [
    'a node confirms the changes of a peer only after a sync with it',
    reverts.confirmsUnsynced,
    links.backAtOne,
    'scenario',
  ],
  [
    'a renewal that names other content is rejected',
    reverts.acceptsEarlierContent,
    links.twoClocks,
    'content',
  ],
  [
    'content has the version of its registration besides that of a patch',
    reverts.patchHidesRegistration,
    links.patchedElsewhere,
    'content',
  ],
  [
    'two nodes create different successors of a stamp',
    reverts.sameSuccessors,
    returns.twoSuccessors,
    'content',
  ],
  [
    'a node claims the instances of its earlier incarnation',
    reverts.forwardsToItself,
    returns.renewedAfterRestart,
    'scenario',
  ],
  [
    'a starting node drops forwarded renewals',
    reverts.startsWithForwards,
    returns.forwardedToStarting,
    'scenario',
  ],
  [
    'a start loads an instance whose home seems to run',
    reverts.trustsHomeOverDisk,
    disks.homeBackInTime,
    'scenario',
  ],
]

afterEach(restoreAll)

test.for(FIXES)('a scenario fails without the rule: %s', async ([, revert, scenario, violated]) => {
  revert()
  for (const seed of SEEDS) {
    const { violations } = await runScenario(scenario, seed)
    expect(
      violations.map(({ invariant }) => invariant),
      `seed ${seed}`,
    ).toContain(violated)
  }
})
