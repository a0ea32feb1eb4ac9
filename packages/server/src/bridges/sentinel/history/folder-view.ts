import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import {
  compareText,
  getOrAdd,
  inSlices,
  SharedRun,
  Slices,
  unlessMissing,
  type Clock,
} from '@rollcall/runtime'
import { dayFileOf, dayOf, OTHER_RESOURCES, WaitingResources } from '@rollcall/sentinel'
import { rankedBy, emptyRow, pointsOf, rangeOf, type Chart, type Range } from './chart.ts'
import { linesOf, type DayLine } from './day-lines.ts'
import { FileSums } from './file-sums.ts'

export interface FolderViewOptions {
  readonly folder: string
  readonly app: string
  readonly sinceMs: number
  /** Selects the resources to sum. The lines of other resources are skipped. */
  readonly keeps: (resource: string) => boolean
  readonly onGrowth: () => void
  readonly clock: Clock
}

/**
 * Beyond this many resources, the calls of a new resource count as `OTHER_RESOURCES`, unless the
 * resource is busy.
 */
const RESOURCES_MAX = 2_000
/** How many busy resources are admitted beyond `RESOURCES_MAX`. */
const RESERVE = 300
/**
 * Beyond this many blocks, all calls count as `OTHER_RESOURCES`. Only files whose times overlap can
 * reach this limit.
 */
export const VIEW_BLOCKS_MAX = 80_000
/** A line that is further in the future than this comes from a machine with a wrong clock. */
const AHEAD_MAX_MS = 600_000
/** The work for one resource in one file, in the steps that `Slices` counts. */
const RESOURCE_STEPS = 8

/**
 * The sums of one application for one chart duration, kept up to date with the files of a folder.
 */
export class FolderView {
  readonly stop = new AbortController()
  /** Whether the limits have moved calls to `OTHER_RESOURCES`. */
  isCrowded = false
  readonly #options: FolderViewOptions
  readonly #files = new Map<string, FileSums>()
  readonly #passes = new SharedRun(() => this.#readFiles())
  readonly #waiting = new WaitingResources()
  #names = new Set<string | undefined>()
  #bytes = 0

  constructor(options: FolderViewOptions) {
    this.#options = options
  }

  /** The size in blocks. */
  get size(): number {
    return [...this.#files.values()].reduce((sum, { size }) => sum + size, 0)
  }

  get percentRead(): number {
    const read = [...this.#files.values()].reduce((sum, { offset }) => sum + offset, 0)
    return Math.min(Math.floor((100 * read) / (this.#bytes || 1)), 99)
  }

  /**
   * Resolves when the sums include everything that the files contain now, or when the view is
   * stopped.
   */
  refresh(): Promise<void> {
    return this.#passes.request()
  }

  async chart(matches: (resource: string) => boolean, limit: number): Promise<Chart> {
    const { sinceMs, clock } = this.#options
    const range = rangeOf(sinceMs, clock.wallMs())
    const files = [...this.#files.values()]
    const slices = new Slices(clock)
    const all = emptyRow(range)
    const calls = new Map<string, number>()
    let lostSeconds = 0
    for (const file of files) {
      for (const name of file.resources.keys()) {
        if (slices.isOver(RESOURCE_STEPS)) await slices.pause()
        if (name === undefined) lostSeconds += Math.round(file.addTo(emptyRow(range), name, range))
        else if (matches(name))
          calls.set(name, (calls.get(name) ?? 0) + file.addTo(all, name, range))
      }
    }
    const ranked = rankedBy(calls)
    const resources: Chart['resources'] = []
    for (const resource of ranked.slice(0, limit)) {
      if (slices.isOver(RESOURCE_STEPS * files.length)) await slices.pause()
      const row = emptyRow(range)
      for (const file of files) file.addTo(row, resource, range)
      resources.push({ resource, points: pointsOf(row, range) })
    }
    return { ...range, points: pointsOf(all, range), resources, total: ranked.length, lostSeconds }
  }

  async #readFiles(): Promise<void> {
    const { folder, sinceMs, clock } = this.#options
    const range = rangeOf(sinceMs, clock.wallMs())
    const sizes = await filesOf(folder, range)
    this.#bytes = [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0)
    const names = new Set<string | undefined>()
    for (const [name, file] of this.#files) {
      if (!sizes.has(name)) this.#files.delete(name)
      else {
        await inSlices(clock, file.resources.keys(), (resource) => {
          file.dropBefore(resource, range.from)
          if (file.resources.has(resource)) names.add(resource)
        })
      }
    }
    this.#names = names
    const slices = new Slices(clock)
    for (const name of sizes.keys()) {
      if (this.stop.signal.aborted) return
      const file = getOrAdd(this.#files, name, () => new FileSums(range.stepMs))
      await unlessMissing(this.#readFile(file, join(folder, name), { ...range, slices }))
    }
  }

  async #readFile(
    file: FileSums,
    path: string,
    { from, slices }: Range & { readonly slices: Slices },
  ): Promise<void> {
    const { app, keeps, onGrowth, clock } = this.#options
    for await (const text of file.newText(path)) {
      if (slices.isBegun) await slices.pause()
      if (this.stop.signal.aborted) return
      const isFull = this.size >= VIEW_BLOCKS_MAX
      const latestMs = clock.wallMs() + AHEAD_MAX_MS
      for (const line of linesOf(text, app, from)) {
        const { resource, atMs } = line
        if (atMs > latestMs) continue
        if (resource === undefined) file.add(resource, line)
        else if (keeps(resource)) file.add(this.#admit(resource, line, isFull), line)
      }
      onGrowth()
    }
  }

  /** Returns the name under which the calls of a resource count. */
  #admit(resource: string, { counts }: DayLine, isFull: boolean): string {
    const names = this.#names
    if (!names.has(resource)) {
      const [passed = 0, blocked = 0] = counts
      const usedRatio = (names.size + 1 - RESOURCES_MAX) / RESERVE
      const hasRoom = usedRatio <= 0 || this.#waiting.admits(resource, passed + blocked, usedRatio)
      if (hasRoom) names.add(resource)
    }
    if (!isFull && names.has(resource)) return resource
    this.isCrowded = true
    return OTHER_RESOURCES
  }
}

/** Returns the bytes of each file of the range, the newest file first. */
async function filesOf(folder: string, { from, to }: Range): Promise<Map<string, number>> {
  const first = dayOf(from)
  const last = dayOf(to)
  const files = ((await unlessMissing(readdir(folder))) ?? []).flatMap((name) => {
    const { day = '', part } = dayFileOf(name) ?? {}
    return day >= first && day <= last ? [{ name, day, part: Number(part) || 0 }] : []
  })
  files.sort((a, b) => compareText(b.day, a.day) || b.part - a.part)
  const sizes = new Map<string, number>()
  for (const { name } of files) {
    const stats = await unlessMissing(stat(join(folder, name)))
    if (stats?.isFile()) sizes.set(name, stats.size)
  }
  return sizes
}
