/**
 * All scenarios by name, and the function that runs them.
 *
 * @module
 */

import {
  encodeMessage,
  MessageDecoder,
} from '../../../src/instances/replication/wire/message-codec.ts'
import type { PeerMessage } from '../../../src/instances/replication/wire/messages.ts'
import { COPY_PEER_VERSION } from '../../../src/instances/replication/wire/peer-version.ts'
import { add, type Counts, type RunResult } from '../../totals.ts'
import { violationsOf } from '../checks/checks.ts'
import { explanationOf } from './exceptions.ts'
import type { History } from '../world/history.ts'
import { CHAOS_SCENARIOS, chaosAmong } from './scenarios-chaos.ts'
import { CLIENT_SCENARIOS } from './scenarios-clients.ts'
import { CRASH_SCENARIOS } from './scenarios-crash.ts'
import { NETWORK_SCENARIOS } from './scenarios-network.ts'
import { SIZE_SCENARIOS } from './scenarios-size.ts'
import { TURN_SCENARIOS } from './scenarios-turns.ts'
import { UPGRADE_SCENARIOS } from './scenarios-upgrade.ts'
import type { Scenario } from './scenario.ts'
import { story } from '../world/story.ts'
import type { Violation } from '../checks/violation.ts'
import { ClusterWorld } from '../world/world.ts'

export const SCENARIOS: readonly Scenario[] = [
  ...CLIENT_SCENARIOS,
  ...CRASH_SCENARIOS,
  ...NETWORK_SCENARIOS,
  ...CHAOS_SCENARIOS,
  ...SIZE_SCENARIOS,
  ...UPGRADE_SCENARIOS,
  ...TURN_SCENARIOS,
]

/** The result of a run. */
export interface Outcome {
  readonly scenario: string
  readonly seed: number
  readonly history: History
  /** Violations without an exception. The run has failed if there are any. */
  readonly violations: readonly Violation[]
  /** Names of the exceptions that applied. */
  readonly exceptions: readonly string[]
}

/** Returns a scenario by its name, including `chaosN` for a number of nodes. */
export function scenarioNamed(name: string): Scenario | undefined {
  const count = Number(/^chaos(\d+)$/.exec(name)?.[1])
  if (count >= 2 && count <= 9) return chaosAmong(count)
  return SCENARIOS.find((scenario) => scenario.name === name)
}

/** Encodes and decodes each message with the real codec. */
function throughCodec(): (message: PeerMessage, version: number) => PeerMessage {
  const decoder = new MessageDecoder()
  return (message, version) => {
    const { kind } = message.kind === 'relay' ? message.message : message
    if (kind.startsWith('copy') && version < COPY_PEER_VERSION)
      throw new Error(`a node of version ${version} cannot read the message ${kind}`)
    const decoded = decoder.decode(encodeMessage(message, version))
    if (!decoded)
      throw new Error(`the codec cannot read its own message: ${JSON.stringify(message)}`)
    return decoded
  }
}

/** Every fourth seed uses the real codec. */
export function carrierFor(seed: number): ReturnType<typeof throughCodec> | undefined {
  return seed % 4 === 0 ? throughCodec() : undefined
}

/** Runs one seed of a scenario, and checks it. */
export async function runScenario(scenario: Scenario, seed: number): Promise<Outcome> {
  const { nodes, endS, heartbeatMs = 3_000, ttlMs = 9_000, weather, isMixed } = scenario
  const world = new ClusterWorld({
    seed,
    nodes,
    heartbeatMs,
    ttlMs,
    carry: isMixed ? throughCodec() : carrierFor(seed),
    ...(weather && { weather }),
  })
  scenario.plan(world)
  return judge(scenario, seed, await world.finish(endS * 1_000))
}

/** Checks the history of a run. */
export function judge(scenario: Scenario, seed: number, history: History): Outcome {
  const { name, heartbeatMs = 3_000, ttlMs = 9_000, flapsMax, mayHold, check } = scenario
  const all = [
    ...violationsOf(history, { heartbeatMs, ttlMs, flapsMax, mayHold }),
    ...(check?.(history) ?? []),
  ]
  const exceptions = new Set<string>()
  const violations = all.filter((violation) => {
    const exception = explanationOf(violation, history)
    if (exception) exceptions.add(exception.name)
    return !exception
  })
  return { scenario: name, seed, history, violations, exceptions: [...exceptions] }
}

/** Describes a failed run: its violations, the command to replay it, and the events before. */
export function describeFailure({ scenario, seed, history, violations }: Outcome): string {
  const [first] = violations
  if (!first) return ''
  const lines = violations.slice(0, 12).map((each) => `  ${textOf(each)}`)
  const replay = `npm run simulate -- --scenario ${scenario} --seed ${seed}`
  return [`${scenario} fails at seed ${seed}: ${replay}`, ...lines, story(history, first)].join(
    '\n',
  )
}

export function resultOf(outcome: Outcome): RunResult {
  const {
    scenario,
    seed,
    history,
    exceptions,
    violations: [first],
  } = outcome
  const failure = first && {
    seed,
    line: `${scenario} ${seed}: ${textOf(first)}`,
    story: describeFailure(outcome),
  }
  return { counts: countsOf(history), exceptions, ...(failure && { failure }) }
}

function countsOf(history: History): Counts {
  const counts: Counts = { faults: history.faults.length }
  for (const { clientEvents, overrides } of history.keys.values()) {
    add(counts, 'overrides', overrides.length)
    for (const event of clientEvents) {
      if (event.kind === 'accepted') add(counts, `${event.op} accepted`, 1)
      else if (event.kind !== 'answered') add(counts, `client ${event.kind}`, 1)
    }
  }
  for (const second of history.seconds) {
    for (const [name, count] of Object.entries(second)) add(counts, name, Number(count))
  }
  return counts
}

function textOf({ invariant, atMs, node, key, what }: Violation): string {
  const where = [key, node && `at ${node}`].filter(Boolean).join(' ')
  return `${(atMs / 1_000).toFixed(2).padStart(7)} ${invariant}: ${where} ${what}`
}
