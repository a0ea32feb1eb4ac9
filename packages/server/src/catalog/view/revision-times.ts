/**
 * When this node received the revisions of the catalog. A key stores its revision but no time, so
 * this says when a key without a history last changed.
 *
 * @module
 */

export interface RevisionTime {
  /** Epoch milliseconds. */
  readonly atMs: number
  /** If false, the revision is only known to have arrived before `atMs`. */
  readonly isKnown: boolean
}

/**
 * Only an interval with a write uses an entry, so `SECONDS` covers at least an hour and `MINUTES`
 * at least a month.
 */
const SECONDS = { stepMs: 1_000, entries: 3_600 }
const MINUTES = { stepMs: 60_000, entries: 31 * 24 * 60 }

export class RevisionTimes {
  readonly #seconds = new Steps(SECONDS)
  readonly #minutes = new Steps(MINUTES)

  /** Forgets all times. The view has `revision` and all before it at `nowMs`. */
  restart(revision: number, nowMs: number): void {
    this.#seconds.restart(revision, nowMs)
    this.#minutes.restart(revision, nowMs)
  }

  append(revision: number, nowMs: number): void {
    this.#seconds.append(revision, nowMs)
    this.#minutes.append(revision, nowMs)
  }

  of(revision: number): RevisionTime {
    const fine = this.#seconds.of(revision)
    return fine.isKnown ? fine : this.#minutes.of(revision)
  }
}

interface Resolution {
  readonly stepMs: number
  readonly entries: number
}

/**
 * For each time interval, its last revision and that revision's time. The first entry stands for
 * all earlier revisions.
 */
class Steps {
  readonly #resolution: Resolution
  #revisions: number[] = []
  #timesMs: number[] = []
  #step = Number.NaN

  constructor(resolution: Resolution) {
    this.#resolution = resolution
  }

  restart(revision: number, nowMs: number): void {
    this.#revisions = [revision]
    this.#timesMs = [nowMs]
    this.#step = Number.NaN
  }

  append(revision: number, nowMs: number): void {
    const { stepMs, entries } = this.#resolution
    const step = Math.floor(nowMs / stepMs)
    const at = this.#revisions.length - Number(step === this.#step)
    this.#step = step
    this.#revisions[at] = revision
    this.#timesMs[at] = nowMs
    if (at <= entries) return
    this.#revisions.shift()
    this.#timesMs.shift()
  }

  of(revision: number): RevisionTime {
    const at = this.#revisions.findLastIndex((last) => last < revision) + 1
    return { atMs: this.#timesMs[at] ?? this.#timesMs.at(-1) ?? 0, isKnown: at > 0 }
  }
}
