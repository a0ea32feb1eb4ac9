/**
 * Driver: fills a server, and at the command `start` starts one application each millisecond. It reports
 * when all have started, and then checks what they have read, and that each watch has every instance.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { invariant, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { SERVICES } from '../../clients/requests.ts'
import {
  BUILD,
  contain,
  instancesOf,
  SETTINGS,
  type Decode,
  type Target,
} from '../../storm/application.ts'
import { applicationOn, type Aim } from '../../storm/protocols.ts'
import { retried } from '../../storm/retried.ts'
import { command, input, listen, report } from '../conversation.ts'
import { paced } from '../paced.ts'

export interface Storm extends Aim {
  readonly applications: number
  readonly services: number
  readonly withinMs: number
}

export interface Started {
  readonly afterMs: number
  /** Fewer than all if the time has run out. */
  readonly started: number
  readonly requests: number
  /** The requests that were repeated, since their connection was lost. */
  readonly failed: number
}

interface Running {
  readonly countSettings: () => number
  readonly reads: ReadonlyMap<number, Decode>
  readonly watched: number
  readonly answers: Decode[]
}

const INSTANCES_EACH = 5
/** An application reads the services at these distances from its own, and watches the first. */
const DISTANCES = [1, 7, 13] as const

const { applications, services, withinMs, ...aim } = input() as Storm
const target: Aim & Target = { ...aim, requests: 0, failed: 0 }
const running: Running[] = []
let lastAnswerAtMs = 0

listen()
await fill()
report('filled', {})
await command('start')
target.requests = 0
const sinceMs = systemClock.monotonicMs()
await Promise.race([paced({ count: applications, perSecond: 1_000 }, start), sleep(withinMs)])
const afterMs = systemClock.monotonicMs() - sinceMs
const { requests, failed } = target
report('started', { afterMs, started: running.length, requests, failed } satisfies Started)
await command('check')
await checkWatches()
checkReads()
report('checked', lastAnswerAtMs - sinceMs)

async function fill(): Promise<void> {
  await applicationOn(0, target).putSettings()
  // A connection of Nacos has one instance of each service.
  const registrant = async (first: number): Promise<void> => {
    const application = applicationOn(first, target)
    for (let n = 0; n < services; n += 1) await application.register(first + n, BUILD)
  }
  await Promise.all(instancesOf(0, INSTANCES_EACH).map(registrant))
}

async function start(n: number): Promise<void> {
  const instance = (INSTANCES_EACH + Math.floor(n / services)) * SERVICES + (n % services)
  const application = applicationOn(instance, target)
  await retried(target, () => application.register(instance, BUILD))
  const countSettings = await retried(target, () => application.readSettings())
  const reads = new Map<number, Decode>()
  for (const distance of DISTANCES) {
    const service = (n + distance) % services
    reads.set(service, await retried(target, () => application.readService(service)))
  }
  const watched = (n + DISTANCES[0]) % services
  const answers: Decode[] = []
  running.push({ countSettings, reads, watched, answers })
  const onAnswer = (answer: Decode): void => {
    lastAnswerAtMs = systemClock.monotonicMs()
    answers.push(answer)
  }
  // A wrong answer ends this process.
  void retried(target, () => application.watchService(watched, onAnswer))
  void retried(target, async () => await application.watchList?.())
}

function checkReads(): void {
  for (const { countSettings, reads } of running) {
    invariant(countSettings() === SETTINGS, 'An application has not read all settings.')
    for (const [service, answer] of reads) {
      const isWhole = contain([answer], instancesOf(service, INSTANCES_EACH))
      invariant(isWhole, `A read of service ${service} lacks an instance.`)
    }
  }
}

async function checkWatches(): Promise<void> {
  const isCurrent = ({ watched, answers }: Running): boolean => {
    const count = INSTANCES_EACH + Math.ceil((applications - watched) / services)
    return contain(answers, instancesOf(watched, count))
  }
  let current = 0
  const allAreCurrent = (): true | undefined => {
    for (let next = running[current]; next && isCurrent(next); next = running[current]) current += 1
    return current === applications || undefined
  }
  await until('each watch has all instances of its service', allAreCurrent, { withinMs })
}
