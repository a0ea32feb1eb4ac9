/**
 * A driver: a script of `drivers/` as a process on its own core. It receives its input as one line of
 * JSON, and sends reports as lines of JSON, each with a name.
 *
 * @module
 */

import { createRequire } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { Child, type Core } from '@rollcall/runtime/testing'

const TSX = pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href
/** A test that starts a driver runs TypeScript in another way, so its options would not do. */
const AS_TYPESCRIPT = ['--import', TSX, '--conditions=rollcall-source']

export class Driver implements AsyncDisposable {
  readonly child: Child
  readonly #script: string
  /** How many reports of each name were returned. */
  readonly #taken = new Map<string, number>()

  /** Starts `drivers/<script>.ts`. */
  constructor(script: string, core: Core, input: object) {
    const file = fileURLToPath(new URL(`../drivers/${script}.ts`, import.meta.url))
    const args = [...AS_TYPESCRIPT, file, JSON.stringify(input)]
    this.child = new Child({ args, core, hasInput: true })
    this.#script = script
  }

  /** Returns the next report with a name. Rejects if the driver ends without it. */
  report<T>(name: string, withinMs: number): Promise<T> {
    let earlier = this.#taken.get(name) ?? 0
    this.#taken.set(name, earlier + 1)
    const find = (line: string) => {
      const [reported, value] = JSON.parse(line) as [string, T]
      return reported === name && earlier-- === 0 ? { value } : undefined
    }
    return this.child
      .line(`"${name}" as driver ${this.#script}`, find, withinMs)
      .then(({ value }) => value)
  }

  /** Sends a command to the driver. */
  send(word: string): void {
    this.child.send(word)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.child[Symbol.asyncDispose]()
  }
}
