/**
 * Runs command lines with a fake process.
 *
 * @module
 */

import { EventEmitter } from 'node:events'
import { Readable } from 'node:stream'
import type { Environment } from '@rollcall/runtime'
import type { Context } from '../context.ts'
import type { Lifetime } from '../lifetime.ts'
import { runProgram } from '../program.ts'
import type { ServerModule } from '../server-module.ts'

/** A running command line. */
export interface Run {
  readonly out: readonly string[]
  /** The output of `io.bytes`. */
  readonly bytes: () => Buffer
  readonly err: readonly string[]
  readonly code: Promise<number>
  /** Ends the lifetime, as SIGTERM does. */
  readonly stop: () => void
  /** Delivers a signal to a command that runs another one. */
  readonly signal: (name: NodeJS.Signals) => void
  /** Whether the command takes such signals now. */
  readonly isRelaying: () => boolean
  readonly lifetimes: { opened: number; disposed: number }
}

export interface RunOptions {
  readonly env?: Environment
  readonly server?: ServerModule
  readonly input?: Uint8Array | string
  readonly isTerminal?: boolean
  readonly columns?: number
  readonly confirm?: Context['confirm']
}

const notForThis = (): never => {
  throw new Error('not for this')
}

/** The part of a fake server that the commands of a node do not use. */
export const NO_ACCESS = {
  readAccessFile: notForThis,
  bearerOf: notForThis,
  bearerOfToken: notForThis,
  claimRuleText: notForThis,
  hashToken: notForThis,
  createAuthority: notForThis,
  issueWith: notForThis,
  certifiedHostsOf: notForThis,
  describeNeed: notForThis,
  detachCopy: notForThis,
}

/** Nothing listens there. The default server could be a registry of the developer. */
const NO_SERVER = { ROLLCALL_SERVER: 'http://127.0.0.1:1' }

/** Starts a command line. */
export function begin(argv: readonly string[], options: RunOptions = {}): Run {
  const out: string[] = []
  const err: string[] = []
  const ending = new AbortController()
  const lifetimes = { opened: 0, disposed: 0 }
  const chunks: Uint8Array[] = []
  const signals = new EventEmitter()
  let exit = (_code: number) => {}
  const exited = new Promise<number>((resolve) => {
    exit = resolve
  })
  const context: Context = {
    io: {
      out: (line) => out.push(line),
      err: (line) => err.push(line),
      bytes: async (bytes) => {
        chunks.push(bytes)
        await Promise.resolve()
      },
      isTerminal: options.isTerminal ?? false,
      columns: options.columns,
    },
    env: { ...NO_SERVER, ...options.env },
    hostname: 'this-machine',
    version: '1.2.3',
    openLifetime: (): Lifetime => {
      lifetimes.opened += 1
      return {
        signal: ending.signal,
        hurry: new AbortController().signal,
        exit,
        [Symbol.dispose]() {
          lifetimes.disposed += 1
        },
      }
    },
    openInput: () => Readable.from([Buffer.from(options.input ?? '')]),
    confirm: options.confirm,
    own: { signals, hasTerminal: () => false, writeInBackground: () => {}, entry: '/dev/null' },
    loadServer: () =>
      options.server ? Promise.resolve(options.server) : Promise.reject(new Error('not for this')),
  }
  const stop = () => {
    ending.abort()
  }
  const signal = (name: NodeJS.Signals) => {
    signals.emit(name, name)
  }
  const bytes = () => Buffer.concat(chunks)
  const isRelaying = () => signals.listenerCount('SIGTERM') > 0
  const code = Promise.race([exited, runProgram(argv, context)])
  return { out, err, bytes, code, stop, signal, isRelaying, lifetimes }
}

/** Runs a command line to its end. */
export async function run(argv: readonly string[], options: RunOptions = {}) {
  const { out, err, bytes, code } = begin(argv, options)
  return { code: await code, out, err, text: out.join('\n'), bytes: bytes() }
}
