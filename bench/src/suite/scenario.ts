/**
 * The input of a scenario, and the rows that it returns.
 *
 * @module
 */

import type { CpuUse } from '../tools/cpu-time.ts'
import type { Tools } from '../../../scripts/programs/debian/bench-tools.ts'

/** The core of the measured server. */
export const MEASURED_CORE = 0
/** The core of the load driver. */
export const DRIVER_CORE = 1

export interface Bench {
  /** Names of scenarios or of their parts; empty: all. */
  readonly only: readonly string[]
  /** Short and small, to check that the bench works. The figures mean little. */
  readonly quick: boolean
  /** The `rollcall` command that is measured. */
  readonly command: string
  /** Another `rollcall` command, for the barest request, and in place of the last release. */
  readonly baseline: string | undefined
  /** In the suite `storm`: measures no other server. */
  readonly alone: boolean
  /** In `storm` and `replacement`: the folder for CPU profiles of our node. */
  readonly profile: string | undefined
  /** How often the sides of a comparison take turns. */
  readonly rounds: number
  /** The length of a turn in the suite `clients`. */
  readonly seconds: number
  readonly tools: Tools
  /** Prints the progress. */
  readonly note: (line: string) => void
}

export interface Figure {
  readonly value: number
  /** Follows the value: `/s`, ` ms`. */
  readonly unit: string
}

/** The figure of another server or release, in the unit of ours. */
export interface Compared {
  readonly name: string
  readonly value: number
  /** Our figure divided by this one, or the median of such ratios over several rounds. */
  readonly ratio: number
}

/** One line of the table. */
export interface Row {
  readonly measure: string
  readonly ours: Figure
  readonly compared?: readonly Compared[]
  readonly targets?: readonly { readonly text: string; readonly isMet: boolean }[]
  /** What a reader of the table must know about the figure. */
  readonly notes?: readonly string[]
  /** Further figures that explain the result. */
  readonly details: Readonly<Record<string, string | number>>
}

/** The outcome of one `npm run bench`. */
export interface Report {
  readonly machine: string
  readonly rows: readonly Row[]
}

export interface Scenario {
  readonly name: string
  readonly about: string
  /** Names of rows that can be selected alone. */
  readonly parts?: readonly string[]
  /** A missed target is a fault, and not only a figure. */
  readonly failsIfMissed?: boolean
  readonly run: (bench: Bench) => Promise<readonly Row[]>
}

/** Returns whether the rows of a scenario make the run fail. */
export function hasFailed(
  { failsIfMissed = false }: Pick<Scenario, 'failsIfMissed'>,
  rows: readonly Row[],
): boolean {
  return failsIfMissed && rows.some(({ targets = [] }) => targets.some(({ isMet }) => !isMet))
}

/** Returns whether `--only` selects a name. `read` also selects `read-sdk`. */
export function isSelected(only: readonly string[], name: string): boolean {
  return only.length === 0 || only.some((start) => `${name}-`.startsWith(`${start}-`))
}

/** Our figure beside that of a peer in the same unit. */
export function beside(
  ours: Figure,
  name: string,
  value: number,
): Required<Pick<Row, 'ours' | 'compared'>> {
  return { ours, compared: [{ name, value, ratio: ours.value / value }] }
}

/** Our figure with its upper bound, if it has one. */
export function atMost(
  value: number,
  most: number | undefined,
  unit: string,
): Pick<Row, 'ours' | 'targets'> {
  const targets = most === undefined ? [] : [{ text: `≤ ${most}${unit}`, isMet: value <= most }]
  return { ours: { value, unit }, targets }
}

export function perSecond(value: number): Figure {
  return { value, unit: '/s' }
}

export function milliseconds(value: number): Figure {
  return { value, unit: ' ms' }
}

/**
 * The CPU use, for the details. A value of `Cpu` below 0.9 means that something else was the limit.
 * If the core is busier than the process, other processes have disturbed the measurement.
 */
export function cpuDetails(server: string, { process, cores }: CpuUse): Record<string, number> {
  return {
    [`${server}Cpu`]: process,
    [`${server}CoreBusy`]: cores[MEASURED_CORE] ?? Number.NaN,
    [`${server}DriverCoreBusy`]: cores[DRIVER_CORE] ?? Number.NaN,
  }
}

/**
 * Our figure divided by theirs, each per second of CPU time. It estimates the ratio without
 * disturbance by other processes, except for work that waits for a disk.
 */
export function ratioPerCpuSecond(ours: Worked, theirs: Worked): number {
  return ours.perSecond / ours.cpu.process / (theirs.perSecond / theirs.cpu.process)
}

interface Worked {
  readonly perSecond: number
  readonly cpu: CpuUse
}
