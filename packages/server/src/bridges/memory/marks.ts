/**
 * The marks: the shares of its memory limit at which a node warns or refuses growth. Pure.
 *
 * @module
 */

/**
 * The kinds of growth that a write can cause. A filling node refuses them in this order, so a leak
 * of keys stops neither locks nor discovery.
 */
export const GROWTHS = ['data', 'leases', 'instances'] as const
export type GrowthKind = (typeof GROWTHS)[number]

/** A node at the level of a kind of growth refuses that kind and all earlier kinds. */
const LEVELS = ['ok', 'high', ...GROWTHS] as const
export type Level = (typeof LEVELS)[number]

/**
 * The share of the limit at which each level begins. Data is refused from half of the limit on,
 * because a node that reloads its catalog holds two copies for a moment.
 */
export const MARKS: Readonly<Record<Level, number>> = {
  ok: 0,
  high: 0.4,
  data: 0.5,
  leases: 0.65,
  instances: 0.75,
}
/** During a restore, the old and the new content together may fill this share of the limit. */
export const RESTORE_MARK = 0.85
/**
 * A node leaves a level only this far below its mark, so that the level does not change with each
 * collection.
 */
const RETURN_SHARE = 0.03

export function levelOf(share: number, before: Level): Level {
  const isReached = (level: Level): boolean =>
    share >= MARKS[level] - (reaches(before, level) ? RETURN_SHARE : 0)
  return LEVELS.findLast(isReached) ?? 'ok'
}

export function reaches(level: Level, other: Level): boolean {
  return MARKS[level] >= MARKS[other]
}

/** Returns the share at which a node at this level starts to refuse the next kind of growth. */
export function nextRefusal(level: Level): number {
  const next = GROWTHS.find((growth) => !reaches(level, growth))
  return next ? MARKS[next] : Number.POSITIVE_INFINITY
}
