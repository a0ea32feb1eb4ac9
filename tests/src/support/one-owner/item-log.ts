/**
 * Judges the file to which all programs append. Its order is the order of events, so no clock is needed.
 *
 * @module
 */

import { readFileSync } from 'node:fs'

/** The consecutive lines of one program about one lock, lead or shard. */
export interface Turn {
  readonly subject: string
  readonly wrapper: string
  readonly pid: number
  readonly firstItem: number
  lastItem: number
  /** Whether the program has ended by itself, in a step without faults. */
  isOrderly: boolean
}

/** The test writes these lines around a step with faults. */
export const FAULTS = { begin: 'faults begin', end: 'faults end' } as const

export function turnsIn(file: string): readonly Turn[] {
  const turns: Turn[] = []
  let hasFaults = false
  for (const line of readFileSync(file, 'utf8').split('\n').slice(0, -1)) {
    if (line === FAULTS.begin || line === FAULTS.end) {
      hasFaults = line === FAULTS.begin
      continue
    }
    const [subject = '', wrapper = '', pid, said] = line.split(' ')
    const item = Number(said)
    const last = turns.findLast((turn) => turn.subject === subject)
    if (last?.pid !== Number(pid)) {
      turns.push({
        subject,
        wrapper,
        pid: Number(pid),
        firstItem: item,
        lastItem: item,
        isOrderly: false,
      })
    } else if (said === 'end') last.isOrderly = !hasFaults
    else last.lastItem = item
  }
  return turns
}

/** Returns the programs that have logged again after the next one had begun. */
export function overlapsOf(turns: readonly Turn[]): readonly Turn[] {
  return turns.filter((turn, at) => turns.findIndex(({ pid }) => pid === turn.pid) < at)
}

/** Returns each orderly hand-over, with the number of items that were done twice. */
export function handOversOf(turns: readonly Turn[]): readonly { from: Turn; twice: number }[] {
  return turns.flatMap((from, at) => {
    const next = turns.slice(at + 1).find(({ subject }) => subject === from.subject)
    return from.isOrderly && next ? [{ from, twice: from.lastItem + 1 - next.firstItem }] : []
  })
}
