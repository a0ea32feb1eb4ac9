/**
 * The clusters of a run and their steps, as the seed determines them. Origins and steps each come
 * once in random order, then again.
 *
 * @module
 */

import { seededRandom, type Random } from '@rollcall/runtime'
import { RELEASES, type Release } from '../../../../scripts/programs/releases.ts'
import { branchOf, shuffled } from '../dice.ts'
import type { Outfit } from './operated-cluster.ts'
import type { Step } from './scene.ts'
import { copyFolders } from './steps/copies.ts'
import { damageOne } from './steps/damaged-database.ts'
import { emptyFirst, emptyFounder, emptyOne, startTwin } from './steps/disks.ts'
import { upgradeEtcdDirectly, upgradeEtcdWithRepair } from './steps/etcd-upgrades.ts'
import {
  moveAll,
  moveOne,
  newSecret,
  rename,
  rotateSecret,
  swapAddresses,
  switchSecret,
} from './steps/lines.ts'
import { recoverInVain, removeAll, removeOne, transfer } from './steps/members.ts'
import {
  wrongCertificate,
  wrongId,
  wrongSecret,
  wrongZone,
  wrongZoneFirst,
} from './steps/mistakes.ts'
import { wrongFolder, wrongFolderFirst, wrongJoin, wrongPeers } from './steps/other-clusters.ts'
import { foundWithJoin, foundWithPeers, upgradeMembers, upgradePeers } from './steps/origins.ts'
import { recover } from './steps/recovery.ts'
import {
  restartAll,
  restartSome,
  returnLast,
  stopMajority,
  takeRaftPort,
} from './steps/restarts.ts'

const ORIGINS: Readonly<Record<string, Step>> = {
  'found-with-join': foundWithJoin,
  'found-with-peers': foundWithPeers,
  ...Object.fromEntries(RELEASES.map((release) => [`upgrade-${release}`, upgradeFrom(release)])),
  'upgrade-etcd-3.4': upgradeEtcdDirectly,
  'upgrade-etcd-3.5': upgradeEtcdWithRepair,
}

const STEPS: Readonly<Record<string, Step>> = {
  'restart-some': restartSome,
  'restart-all': restartAll,
  'return-last': returnLast,
  'stop-majority': stopMajority,
  'take-raft-port': takeRaftPort,
  'damage-one': damageOne,
  'empty-one': emptyOne,
  'empty-first': emptyFirst,
  'empty-founder': emptyFounder,
  twin: startTwin,
  'copy-folders': copyFolders,
  rename,
  'move-one': moveOne,
  'move-all': moveAll,
  'swap-addresses': swapAddresses,
  'switch-secret': switchSecret,
  'rotate-secret': rotateSecret,
  remove: removeOne,
  'remove-all': removeAll,
  transfer,
  'recover-in-vain': recoverInVain,
  recover,
  'wrong-secret': wrongSecret,
  'wrong-certificate': wrongCertificate,
  'wrong-id': wrongId,
  'wrong-zone': wrongZone,
  'wrong-zone-first': wrongZoneFirst,
  'wrong-join': wrongJoin,
  'wrong-peers': wrongPeers,
  'wrong-folder': wrongFolder,
  'wrong-folder-first': wrongFolderFirst,
}

export const STEP_NAMES: readonly string[] = Object.keys({ ...ORIGINS, ...STEPS })

/** So that one round of origins takes one round of steps. */
const STEPS_PER_CLUSTER = Math.ceil(Object.keys(STEPS).length / Object.keys(ORIGINS).length)

export interface PlanOptions {
  readonly seed: number
  /** Whether clusters begin with a secret. By default, every second one does. */
  readonly hasSecret?: boolean | undefined
  /** Names of `STEP_NAMES`. If none of them is an origin, the run uses all origins. */
  readonly only?: readonly string[]
}

interface PlannedStep {
  readonly name: string
  readonly run: Step
  readonly random: Random
}

export interface PlannedCluster extends Outfit {
  readonly origin: PlannedStep
  readonly steps: readonly PlannedStep[]
  /** For the clients. */
  readonly random: Random
}

export function* planClusters({
  seed,
  hasSecret,
  only = [],
}: PlanOptions): Generator<PlannedCluster, never> {
  const random = seededRandom(seed)
  const [origins, deck] = [deal(ORIGINS, only, random), deal(STEPS, only, random)]
  const hasSteps = only.length === 0 || only.some((name) => name in STEPS)
  const length = hasSteps ? STEPS_PER_CLUSTER : 0
  for (let isTurn = random() < 0.5; ; isTurn = !isTurn) {
    const steps = Array.from({ length }, () => deck.next().value)
    const secret = newSecret(random)
    yield {
      origin: origins.next().value,
      steps,
      secret: (hasSecret ?? isTurn) ? secret : undefined,
      random: branchOf(random),
    }
  }
}

/** Nodes of the first release run no members of etcd. */
function upgradeFrom(release: Release): Step {
  return release === '0.1.0' ? upgradePeers : (scene) => upgradeMembers(scene, release)
}

function* deal(
  steps: Readonly<Record<string, Step>>,
  only: readonly string[],
  random: Random,
): Generator<PlannedStep, never> {
  const all = Object.entries(steps)
  const chosen = all.filter(([name]) => only.includes(name))
  for (;;) {
    for (const [name, run] of shuffled(chosen.length > 0 ? chosen : all, random)) {
      yield { name, run, random: branchOf(random) }
    }
  }
}
