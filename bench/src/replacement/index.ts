/**
 * A large cluster through the restart of one node and the replacement of another.
 *
 * @module
 */

import { atMost, isSelected, type Bench, type Row, type Scenario } from '../suite/scenario.ts'
import { runReplacement, type ReplacementResult, type Step } from './run.ts'

interface Size {
  readonly name: string
  readonly instances: number
  /** The targets. */
  readonly heartbeatMaxMs: number
  readonly replacementMaxS: number
}

const SIZES: readonly Size[] = [
  { name: 'replacement-200k', instances: 200_000, heartbeatMaxMs: 250, replacementMaxS: 10 },
  { name: 'replacement-million', instances: 1_000_000, heartbeatMaxMs: 1_000, replacementMaxS: 60 },
]
const TTL_MS = 90_000
/** After the loss of their home, instances are hidden when a ttl and 5 s have passed. */
const SETTLE_MS = TTL_MS + 10_000
const QUICK = { instances: 20_000, settleMs: 0 }
const INSTANCE_MAX_BYTES = 800

export const replacement: Scenario = {
  name: 'replacement',
  about: 'three nodes with many instances, of which one restarts and one is replaced',
  parts: SIZES.map(({ name }) => name),
  async run(bench: Bench): Promise<Row[]> {
    const rows: Row[] = []
    for (const size of SIZES.filter(({ name }) => isSelected(bench.only, name))) {
      const { command, profile, note } = bench
      const extent = bench.quick ? QUICK : { instances: size.instances, settleMs: SETTLE_MS }
      const result = await runReplacement({ ...extent, ttlMs: TTL_MS, command, profile, note })
      rows.push(...rowsOf({ ...size, ...extent }, result))
    }
    return rows
  },
}

function rowsOf(size: Size, result: ReplacementResult): Row[] {
  const { registration, restart, replacement: empty, harm, lateMaxMs } = result
  const lacked = restart.lackedAtReady + empty.lackedAtReady
  const rows: Row[] = [
    stepRow('registered in bulk, until all nodes have all', registration),
    {
      measure: 'longest wait of a heartbeat meanwhile',
      ...atMost(registration.waitMaxMs, size.heartbeatMaxMs, ' ms'),
      details: { probeLateMaxMs: registration.probeLateMaxMs },
    },
    stepRow('a killed node has all instances again', restart),
    stepRow('a node with an empty folder has all instances', empty, size.replacementMaxS),
    {
      measure: 'live memory per instance',
      ...atMost(result.bytesPerInstance, INSTANCE_MAX_BYTES, ' B'),
      details: {},
    },
    {
      measure: 'instances hidden, evicted or missing at a ready node',
      ...atMost(harm.hidden + harm.evicted + harm.missing + lacked, 0, ''),
      details: { ...harm, lacked, lateMaxMs },
    },
    { measure: 'running nodes taken for lost', ...atMost(harm.falseLosses, 0, ''), details: {} },
  ]
  return rows.map((row) => Object.assign(row, { measure: `${size.instances}: ${row.measure}` }))
}

function stepRow(
  measure: string,
  { afterMs, waitMaxMs, probeLateMaxMs }: Step,
  maxS?: number,
): Row {
  return { measure, ...atMost(afterMs / 1_000, maxS, ' s'), details: { waitMaxMs, probeLateMaxMs } }
}
