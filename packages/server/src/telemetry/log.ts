/**
 * The log of a node: JSON lines on stderr. pino writes them, behind the runtime's `Logger`
 * interface.
 *
 * @module
 */

import { unicodeEscape } from '@rollcall/protocol'
import { withoutSuppression, type LogFields, type Logger } from '@rollcall/runtime'
import { StackMapper } from '@rollcall/runtime/stack-mapper'
import { pino, stdSerializers, stdTimeFunctions } from 'pino'
import { FdSink, type LogSink } from './fd-sink.ts'

export type LogLevel = 'error' | 'warn' | 'info' | 'debug'

export interface LogOptions {
  /** The lowest level that is written. */
  readonly level: LogLevel
  /** Fields of every line, such as the id of the node. */
  readonly fields?: LogFields
  /** Default: standard error. */
  readonly sink?: LogSink
}

const STDERR = 2

/** Fields with secrets. They are masked down to the third level. */
const SECRET_FIELDS = ['token', 'authorization', 'Authorization']
const REDACTED = SECRET_FIELDS.flatMap((name) => [name, `*.${name}`, `*.*.${name}`])

export interface NodeLog extends Logger {
  readonly setLevel: (level: LogLevel) => void
}

export function createLog({ level, fields = {}, sink = stderrSink() }: LogOptions): NodeLog {
  const stacks = new StackMapper()
  const serialize = (error: unknown): object =>
    stdSerializers.err(stacks.map(withoutSuppression(error)) as Error)
  const log = pino(
    {
      level,
      base: fields,
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { err: serialize, error: serialize },
      redact: { paths: REDACTED, censor: '****' },
    },
    {
      write: (line: string) => {
        sink.write(escaped(line))
      },
    },
  )
  // Changing the level replaces pino's methods, so each call looks up its method again.
  const at = (name: LogLevel) => (facts: LogFields, message: string) => log[name](facts, message)
  const setLevel = (next: LogLevel): void => {
    log.level = next
  }
  return { setLevel, error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
}

/**
 * Escapes the control and format characters that JSON allows, such as those that reverse the
 * direction of text. Names that clients choose must not change how a terminal shows the log.
 */
function escaped(line: string): string {
  return line.replaceAll(/(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) =>
    character.split('').map(unicodeEscape).join(''),
  )
}

function stderrSink(): LogSink {
  const sink = new FdSink({ fd: STDERR })
  process.on('exit', () => {
    sink.flushSync()
  })
  return sink
}
