import type { Clock } from './clock.ts'

type TurnClock = Pick<Clock, 'after'>

/** The queued calls of each clock. */
const lines = new WeakMap<TurnClock, (() => void)[]>()

/**
 * Queues `act` and runs one queued call per turn of the event loop. A single long task delays
 * heartbeats by an acceptable time; several in the same turn would delay them for too long.
 */
export function inLine(clock: TurnClock, act: () => void): void {
  const line = lines.get(clock) ?? []
  lines.set(clock, line)
  line.push(act)
  if (line.length === 1) callNext(clock, line)
}

/** Removes `act` from the queue only when it runs, so that later calls wait behind it. */
function callNext(clock: TurnClock, line: (() => void)[]): void {
  const call = (): void => {
    const act = line.shift()
    if (line.length > 0) callNext(clock, line)
    act?.()
  }
  clock.after(0, call, 'spare')
}
