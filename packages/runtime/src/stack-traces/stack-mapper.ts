/**
 * Replaces the positions of the bundle in a stack trace with those of the source. Unlike Node's
 * `--enable-source-maps`, it reads a source map only for an error that is reported, and keeps none.
 *
 * @module
 */

import { readFileSync, statSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { fileURLToPath } from 'node:url'
import { sourcePositionOf, type SourceMapFile } from './source-position.ts'

const FRAME = /^ +at .*/gm
/** What follows the folder of the bundle in a frame. */
const LOCATION = /^([\w-]+\.c?js):(\d+):(\d+)/
/** Limits the work and the memory of a process, since a message may contain text that looks like frames. */
const LOCATIONS_MAX = 500

export class StackMapper {
  readonly #folder: URL
  readonly #startedAtMs: number
  /** A bug may fail many requests at the same place. */
  readonly #known = new Map<string, string | undefined>()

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
      Reflect.set(
        each,
        'stack',
        each.stack.replaceAll(FRAME, (frame) => this.#mapFrame(frame)),
      )
      errors.add(each.cause)
      if (each instanceof AggregateError) for (const inner of each.errors) errors.add(inner)
    }
    return error
  }

  #mapFrame(frame: string): string {
    // The frames of ES modules have URLs, and those of CommonJS modules have paths.
    const prefix = frame.includes('file://') ? this.#folder.href : fileURLToPath(this.#folder)
    const [before, after = ''] = frame.split(prefix)
    const match = LOCATION.exec(after)
    if (!match) return frame
    const [location] = match
    if (!this.#known.has(location) && this.#known.size < LOCATIONS_MAX)
      this.#known.set(location, this.#lookUp(match))
    const source = this.#known.get(location)
    return source === undefined ? frame : `${before}${source}${after.slice(location.length)}`
  }

  #lookUp([, name, line, column]: RegExpExecArray): string | undefined {
    const file = new URL(`${name}.map`, this.#folder)
    try {
      // After an upgrade, the file describes other code than this process runs.
      if (statSync(file).ctimeMs > this.#startedAtMs) return undefined
      const map = JSON.parse(readFileSync(file, 'utf8')) as SourceMapFile
      const found = sourcePositionOf(map, { line: Number(line), column: Number(column) })
      return found && `${found.source.replace(/^(?:\.\.\/)+/, '')}:${found.line}:${found.column}`
    } catch {
      // A missing or damaged source map must not hide the error.
      return undefined
    }
  }
}
