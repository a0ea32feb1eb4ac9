/**
 * The calls for each resource and second, summed over machines. The memory use does not depend on
 * the number of machines, but a machine cannot be subtracted again.
 *
 * @module
 */

import { ownText } from '@rollcall/runtime'
import type { MetricLine } from '@rollcall/sentinel'

/**
 * The calls of one second. `totalMs` is the total response time of all calls that ended, so that
 * means are weighted by calls.
 */
export type Point = [
  atMs: number,
  passed: number,
  blocked: number,
  ended: number,
  failed: number,
  totalMs: number,
]

/** Epoch milliseconds; `to` is exclusive. */
export interface Window {
  readonly from: number
  readonly to: number
}

export class Sums {
  readonly #resources = new Map<string, Map<number, Point>>()
  #size = 0

  /**
   * The size in points, of about 150 bytes each. A resource counts as several points, depending on
   * the length of its name.
   */
  get size(): number {
    return this.#size
  }

  /** Adds a line. Returns false if the size would grow by more than `room`. */
  add(line: MetricLine, room: number): boolean {
    const { atMs, resource, passed, blocked, ended, failed, responseMs } = line
    let points = this.#resources.get(resource)
    const growth = (points ? 0 : sizeOf(resource)) + (points?.has(atMs) ? 0 : 1)
    if (growth > Math.max(room, 0)) return false
    this.#size += growth
    if (!points) this.#resources.set(ownText(resource), (points = new Map<number, Point>()))
    addPoint(points, [atMs, passed, blocked, ended, failed, responseMs * ended])
    return true
  }

  dropBefore(fromMs: number): void {
    for (const [resource, points] of this.#resources) {
      this.#size -= points.size
      for (const atMs of points.keys()) if (atMs < fromMs) points.delete(atMs)
      this.#size += points.size
      if (points.size > 0) continue
      this.#resources.delete(resource)
      this.#size -= sizeOf(resource)
    }
  }

  /** Returns the passed and blocked calls of each matching resource that has a point. */
  totals(window: Window, matches: (resource: string) => boolean): [string, number][] {
    return [...this.#resources.keys()].filter(matches).flatMap((resource): [string, number][] => {
      const points = this.points(resource, window)
      const calls = points.reduce((sum, [, passed, blocked]) => sum + passed + blocked, 0)
      return points.length === 0 ? [] : [[resource, calls]]
    })
  }

  points(resource: string, { from, to }: Window): Point[] {
    const points = this.#resources.get(resource)?.values() ?? []
    return [...points].filter(([atMs]) => atMs >= from && atMs < to)
  }
}

/**
 * Adds a point to the sum for its second. It does not mutate an existing point, because an answer
 * may refer to that point.
 */
export function addPoint(points: Map<number, Point>, point: Point): void {
  const [atMs] = point
  const known = points.get(atMs)
  const sum = known?.map((value, at) => (at === 0 ? value : value + (point[at] ?? 0)))
  points.set(atMs, (sum as Point | undefined) ?? point)
}

function sizeOf(resource: string): number {
  return 4 + Math.ceil(resource.length / 4)
}
