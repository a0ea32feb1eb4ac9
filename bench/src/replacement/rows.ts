/**
 * The rows of the replacement benchmark: the median and the range of each measure over the rounds.
 *
 * @module
 */

import { atMost, beside, type Row } from '../suite/scenario.ts'
import { quantile } from '../tools/quantile.ts'
import { numberText } from '../tools/table.ts'
import type { ReplacementResult } from './run.ts'

export interface Rounds {
  readonly instances: number
  readonly ours: ReplacementResult[]
  /** The results and the name of the compared release, if there is one. */
  readonly theirs: ReplacementResult[]
  readonly name: string | undefined
}

interface Measure {
  readonly name: string
  readonly unit: string
  readonly of: (result: ReplacementResult) => number
  /** Every round must stay within this target. */
  readonly max?: number
}

const HEARTBEAT_MAX_MS = 250

const MEASURES: readonly Measure[] = [
  {
    name: 'registered in bulk, until all nodes have all',
    unit: ' s',
    of: ({ registration }) => registration.afterMs / 1_000,
  },
  heartbeatWait('registration'),
  {
    name: 'a killed node has all instances again',
    unit: ' s',
    of: ({ restart }) => restart.afterMs / 1_000,
  },
  heartbeatWait('restart'),
  {
    name: 'data that the restarted node has received',
    unit: ' MiB',
    of: ({ restart }) => restart.receivedMiB,
  },
  { name: 'its resident memory', unit: ' MiB', of: ({ restart }) => restart.residentMiB },
  {
    name: 'the same, compared with before the kill',
    unit: ' ×',
    of: ({ restart, beforeMiB }) => restart.residentMiB / beforeMiB,
    max: 1.25,
  },
  {
    name: 'a node with an empty folder has all instances',
    unit: ' s',
    of: ({ replacement }) => replacement.afterMs / 1_000,
  },
  heartbeatWait('replacement'),
  {
    name: 'data that the empty node has received',
    unit: ' MiB',
    of: ({ replacement }) => replacement.receivedMiB,
  },
  { name: 'live memory per instance', unit: ' B', of: ({ bytesPerInstance }) => bytesPerInstance },
  {
    name: 'instances hidden, evicted or missing at a ready node',
    unit: '',
    of: ({ harm, restart, replacement }) =>
      harm.hidden + harm.evicted + harm.missing + restart.lackedAtReady + replacement.lackedAtReady,
    max: 0,
  },
  { name: 'running nodes taken for lost', unit: '', of: ({ harm }) => harm.falseLosses, max: 0 },
]

export function rowsOf(rounds: Rounds): Row[] {
  return MEASURES.map((measure) => rowOf(measure, rounds))
}

function heartbeatWait(step: 'registration' | 'restart' | 'replacement'): Measure {
  return {
    name: `longest wait of a heartbeat during the ${step}`,
    unit: ' ms',
    of: (result) => result[step].waitMaxMs,
    max: HEARTBEAT_MAX_MS,
  }
}

function rowOf({ name, unit, of, max }: Measure, rounds: Rounds): Row {
  const ours = Float64Array.from(rounds.ours, of).sort()
  const theirs = Float64Array.from(rounds.theirs, of).sort()
  const figure = { value: quantile(ours, 0.5), unit }
  return {
    ...atMost(quantile(ours, 1), max, unit),
    measure: `${rounds.instances}: ${name}`,
    ours: figure,
    notes: [rangeText(ours)],
    ...(rounds.name !== undefined && {
      ...beside(figure, rounds.name, quantile(theirs, 0.5)),
      notes: [rangeText(ours), `${rounds.name}: ${rangeText(theirs)}`],
    }),
    details: {},
  }
}

function rangeText(sorted: Float64Array): string {
  return `${numberText(quantile(sorted, 0))} to ${numberText(quantile(sorted, 1))}`
}
