/**
 * Replaces the positions of the bundle in a stack trace with those of the source. Unlike Node's
 * `--enable-source-maps`, it reads a source map only for an error that is reported, and keeps none.
 *
 * @module
 */

import { readFileSync, statSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { fileURLToPath } from 'node:url'
import { sourcePositionsOf, type Position, type SourceMapFile } from './source-position.ts'

const FRAME = /^ +at .*/gm
/** What follows the folder of the bundle in a frame. */
const LOCATION = /^([\w-]+\.c?js):(\d+):(\d+)/
/** Limits the work and the memory of a process, since a message may contain text that looks like frames. */
const LOCATIONS_MAX = 500

/** A position in a file of the bundle. */
interface Location extends Position {
  readonly file: string
  /** The location as the frame has it, with the folder. */
  readonly text: string
}

export class StackMapper {
  readonly #folder: URL
  readonly #startedAtMs: number
  /** The replacement of each location so far. A bug may fail many requests at the same place. */
  readonly #known = new Map<string, string>()

  /** By default, `folder` is that of the bundle that contains this module. */
  constructor(
    folder: URL = new URL('.', import.meta.url),
    startedAtMs: number = performance.timeOrigin,
  ) {
    this.#folder = folder
    this.#startedAtMs = startedAtMs
  }

  /** Changes the stack of an error and those of its causes, and returns the error. */
  map<T>(error: T): T {
    const errors = new Set<unknown>([error])
    for (const each of errors) {
      if (!(each instanceof Error) || typeof each.stack !== 'string') continue
      Reflect.set(each, 'stack', this.mapText(each.stack))
      errors.add(each.cause)
      if (each instanceof AggregateError) for (const inner of each.errors) errors.add(inner)
    }
    return error
  }

  /** Maps the frames in a text. It scans each source map at most once, which blocks the process. */
  mapText(text: string): string {
    const locations = (text.match(FRAME) ?? []).flatMap((frame) => this.#locationIn(frame) ?? [])
    const unknown = locations
      .filter((location) => !this.#known.has(location.text))
      .slice(0, LOCATIONS_MAX - this.#known.size)
    for (const name of new Set(unknown.map(({ file }) => file))) {
      this.#lookUp(
        name,
        unknown.filter(({ file }) => file === name),
      )
    }
    return text.replaceAll(FRAME, (frame) => {
      const location = this.#locationIn(frame)?.text ?? ''
      return frame.replace(location, () => this.#known.get(location) ?? location)
    })
  }

  #locationIn(frame: string): Location | undefined {
    // The frames of ES modules have URLs, and those of CommonJS modules have paths.
    const prefix = frame.includes('file://') ? this.#folder.href : fileURLToPath(this.#folder)
    const [whole, file, line, column] = LOCATION.exec(frame.split(prefix)[1] ?? '') ?? []
    if (file === undefined) return undefined
    return { text: `${prefix}${whole}`, file, line: Number(line), column: Number(column) }
  }

  #lookUp(name: string, locations: readonly Location[]): void {
    for (const { text } of locations) this.#known.set(text, text)
    const file = new URL(`${name}.map`, this.#folder)
    try {
      // After an upgrade, the file describes other code than this process runs.
      if (statSync(file).ctimeMs > this.#startedAtMs) return
      const map = JSON.parse(readFileSync(file, 'utf8')) as SourceMapFile
      for (const [{ text }, { source, line, column }] of sourcePositionsOf(map, locations)) {
        this.#known.set(text, `${source.replace(/^(?:\.\.\/)+/, '')}:${line}:${column}`)
      }
    } catch {
      // A missing or damaged source map must not hide the error.
    }
  }
}
