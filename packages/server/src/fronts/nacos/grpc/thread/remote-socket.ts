/**
 * Stands for a socket of the transport thread, so that the main thread can count and close it.
 *
 * @module
 */

import { EventEmitter } from 'node:events'
import type { Batches } from './batches.ts'
import type { Command } from './protocol.ts'

/** Emits `close` when the real socket has closed. */
export class RemoteSocket extends EventEmitter {
  readonly remoteAddress: string | undefined
  readonly #id: number
  readonly #commands: Batches<Command>

  constructor(id: number, remoteAddress: string | undefined, commands: Batches<Command>) {
    super()
    this.remoteAddress = remoteAddress
    this.#id = id
    this.#commands = commands
  }

  destroy(): void {
    this.#commands.add({ kind: 'destroy', id: this.#id })
  }
}
