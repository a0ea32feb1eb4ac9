/**
 * The shares of its memory limit at which a node warns, and refuses growth. Pure.
 *
 * @module
 */

/** What a write adds. Memory fills in this order, so a leak of keys stops neither locks nor discovery. */
export const GROWTHS = ['data', 'leases', 'instances'] as const
export type GrowthKind = (typeof GROWTHS)[number]

/** A node at the level of a growth refuses it, and all before it. */
const LEVELS = ['ok', 'high', ...GROWTHS] as const
export type Level = (typeof LEVELS)[number]

/** Data ends at half, since a node that loads its catalog again holds two of them for a moment. */
export const MARKS: Readonly<Record<Level, number>> = {
  ok: 0,
  high: 0.4,
  data: 0.5,
  leases: 0.65,
  instances: 0.75,
}
/** A restore may fill the memory up to here, with the old content and the new. */
export const RESTORE_MARK = 0.85
/** A level ends so far below its mark, so that it does not change with each collection. */
const RETURN_SHARE = 0.03

export function levelOf(share: number, before: Level): Level {
  const isReached = (level: Level): boolean =>
    share >= MARKS[level] - (reaches(before, level) ? RETURN_SHARE : 0)
  return LEVELS.findLast(isReached) ?? 'ok'
}

export function reaches(level: Level, other: Level): boolean {
  return MARKS[level] >= MARKS[other]
}

/** Returns the share at which a node at this level refuses more. */
export function nextRefusal(level: Level): number {
  const next = GROWTHS.find((growth) => !reaches(level, growth))
  return next ? MARKS[next] : Number.POSITIVE_INFINITY
}
