/**
 * The parts of the process that commands use. They are arguments, so that tests can replace them.
 *
 * @module
 */

import type { EventEmitter } from 'node:events'
import type { Readable } from 'node:stream'
import type { RegistryError } from '@rollcall/protocol'
import type { Environment } from '@rollcall/runtime'
import type { Daemon, Lifetime } from './lifetime.ts'
import type { ServerModule } from './server-module.ts'

/** Where a command prints. */
export interface Io {
  /** Prints one line of results. */
  readonly out: (line: string) => void
  /**
   * Writes bytes unchanged to a file or a pipe. A terminal gets them as UTF-8 text with escaped
   * control characters. Resolves when the output accepts more.
   */
  readonly bytes: (bytes: Uint8Array) => Promise<void>
  /** Whether the output is a terminal, not a file or a pipe. */
  readonly isTerminal: boolean
  /** The width of that terminal; undefined for a file or a pipe. */
  readonly columns: number | undefined
  /** Prints one line about errors or progress. */
  readonly err: (line: string) => void
}

/** The parts of this process that a supervisor uses. */
interface OwnProcess {
  /** Emits the signals. */
  readonly signals: EventEmitter
  readonly hasTerminal: () => boolean
  /**
   * Switches to background writes, so that a full pipe cannot block this process and a full disk
   * cannot make it exit.
   */
  readonly writeInBackground: () => void
  /** The file of the `rollcall` command. */
  readonly entry: string
}

export interface Context {
  readonly io: Io
  readonly env: Environment
  /** The name of this machine, the default id of what is registered from it. */
  readonly hostname: string
  /** The version of this package. */
  readonly version: string
  /** Returns the signals that end a long-running command. The caller disposes the result. */
  readonly openLifetime: (daemon?: Daemon) => Lifetime
  /** Returns standard input. */
  readonly openInput: () => Readable
  /** Asks a question, and returns whether the answer is yes. Absent unless a person is at a terminal. */
  readonly confirm?: ((question: string, signal: AbortSignal) => Promise<boolean>) | undefined
  /** Sets the title of this process, or resets it. Absent if the command has no process of its own. */
  readonly setTitle?: (title?: string) => void
  /** For commands that run other programs. */
  readonly own: OwnProcess
  /** Loads the server, which most commands do not need. */
  readonly loadServer: () => Promise<ServerModule>
}

/** The context of the commands of one run. */
export interface CommandContext extends Context {
  /** The whole command line, without Node.js and the script. */
  readonly words: readonly string[]
  /** The words after `--`: a program to run, with its arguments. */
  readonly program: readonly string[]
  /** Prints a sentence on stderr about an option without effect, or a doubtful result; as JSON with `--json`. */
  readonly warn: (sentence: string) => void
  /**
   * Returns the message of an error, naming the command-line option instead of the request field
   * that the option sets.
   */
  readonly messageOf: (error: RegistryError) => string
  /** Sets the exit code of a command that neither succeeds nor throws. */
  readonly exitWith: (code: number) => void
}
