/**
 * Calls the command ports of Sentinel machines, if `refusal` allows it, with limits on time, size
 * and concurrency. Each call has its own connection, since Sentinel closes it after the answer.
 *
 * @module
 */

import { connect } from 'node:net'
import { authorityOf, problemOfError } from '@rollcall/checks'
import type { Clock } from '@rollcall/runtime'
import { announcedBytes, answerIn } from './http-answer.ts'

export interface MachineAddress {
  readonly ip: string
  readonly port: number
}

export interface Command {
  /** The name of the command, such as `getRules`. */
  readonly name: string
  readonly params?: Readonly<Record<string, string>>
  /** Default: GET. POST sends the parameters as a form. */
  readonly method?: 'GET' | 'POST'
  /** The limit for the answer. Default: 4 MiB. */
  readonly maxBytes?: number
  /** The timeout, which excludes the wait for a free socket. Default: 3 s. */
  readonly timeoutMs?: number
}

/** `rejected`: the status is not 200. */
type CallOutcome = 'answered' | 'rejected' | 'timeout' | 'failed' | 'not_called'

export interface CallFailure {
  readonly outcome: Exclude<CallOutcome, 'answered'>
  /** Why the call failed. Safe to publish, because it contains nothing from the response body. */
  readonly reason: string
  /** The HTTP status, if the outcome is `rejected`. */
  readonly status?: number
  /** Whether the client lacks the module of this command. */
  readonly isUnknownCommand?: boolean
  /**
   * Whether the status is 404, which may also mean that the application serves no command at all.
   */
  readonly isNotFound?: boolean
  readonly isTooLarge?: boolean
}

export type CallResult = { readonly outcome: 'answered'; readonly text: string } | CallFailure

export interface CommandPortOptions<Callee> {
  /** Returns why this process must not call a machine, or undefined if it may. */
  readonly refusal: (machine: Callee) => string | undefined
  readonly socketsMax: number
  readonly onCall: (outcome: CallOutcome) => void
  readonly clock: Pick<Clock, 'after'>
}

const TIMEOUT_MS = 3_000
const ANSWER_MAX_BYTES = 4 * 1_024 * 1_024
/** The memory that all pending responses share. When it is used up, only large responses fail. */
const BUFFERED_MAX_BYTES = 128 * 1_024 * 1_024
const SMALL_BYTES = 64 * 1_024
/**
 * The share of the sockets for machines that have timed out and may hang again. The other sockets
 * stay free for the other machines.
 */
const SUSPECT_SHARE = 0.5
const SUSPECTS_MAX = 100_000
const WAITING_MAX = 100_000
const STOPPED: CallFailure = { outcome: 'failed', reason: 'the caller is stopping' }

export class CommandPort<Callee extends MachineAddress> {
  readonly #options: CommandPortOptions<Callee>
  readonly #suspects = new Set<string>()
  readonly #usual = new Lane()
  readonly #suspect = new Lane()
  /** For each call that has a socket, the function that finishes the call. */
  readonly #ends = new Set<(result: CallResult) => void>()
  #bufferedBytes = 0
  #isClosed = false

  constructor(options: CommandPortOptions<Callee>) {
    this.#options = options
  }

  /** Returns why a machine is not called, or undefined if it is. */
  refusal(machine: Callee): string | undefined {
    return machine.port === 0 ? 'it reports no command port' : this.#options.refusal(machine)
  }

  /** Sends a command to a machine. Never rejects. */
  async call(machine: Callee, command: Command): Promise<CallResult> {
    const result = await this.#inLane(machine, command)
    this.#options.onCall(result.outcome)
    return result
  }

  /** Fails all pending and future calls. */
  close(): void {
    this.#isClosed = true
    for (const end of this.#ends) end(STOPPED)
  }

  async #inLane(machine: Callee, command: Command): Promise<CallResult> {
    const reason = this.refusal(machine)
    if (reason !== undefined) return { outcome: 'not_called', reason }
    const host = authorityOf({ host: machine.ip, port: machine.port })
    const lane = this.#suspects.has(host) ? this.#suspect : this.#usual
    if (lane.waiting.size >= WAITING_MAX) {
      return { outcome: 'failed', reason: `${WAITING_MAX} calls are waiting` }
    }
    await new Promise<void>((resolve) => {
      lane.waiting.add(resolve)
      this.#admit()
    })
    const result = this.#isClosed ? STOPPED : await this.#exchange(machine, host, command)
    lane.open -= 1
    this.#admit()
    if (this.#suspects.size >= SUSPECTS_MAX) this.#suspects.clear()
    if (result.outcome === 'timeout') this.#suspects.add(host)
    else this.#suspects.delete(host)
    return result
  }

  #admit(): void {
    const { socketsMax } = this.#options
    const free = (): number => socketsMax - this.#usual.open - this.#suspect.open
    this.#usual.admit(free())
    this.#suspect.admit(Math.min(free(), socketsMax * SUSPECT_SHARE - this.#suspect.open))
  }

  #exchange({ ip, port }: Callee, host: string, command: Command): Promise<CallResult> {
    const { timeoutMs = TIMEOUT_MS, maxBytes = ANSWER_MAX_BYTES } = command
    return new Promise((resolve) => {
      const chunks: Buffer[] = []
      let bytes = 0
      let wholeBytes: number | undefined
      const socket = connect({ host: ip, port })
      const end = (result: CallResult): void => {
        if (!this.#ends.delete(end)) return
        this.#bufferedBytes -= bytes
        cancel()
        socket.destroy()
        resolve(result)
      }
      const fail = (reason: string): void => end({ outcome: 'failed', reason })
      const cancel = this.#options.clock.after(timeoutMs, () => {
        end({ outcome: 'timeout', reason: `no answer within ${timeoutMs / 1_000} s` })
      })
      this.#ends.add(end)
      socket.on('error', (error) => fail(problemOfError('the connection failed', error).reason))
      socket.on('end', () => end(resultOf(Buffer.concat(chunks))))
      socket.on('data', (chunk: Buffer) => {
        if (!this.#ends.has(end)) return
        if (chunks.push(chunk) === 1) wholeBytes = announcedBytes(chunk)
        bytes += chunk.length
        this.#bufferedBytes += chunk.length
        if (bytes > maxBytes) {
          const reason = `the answer is larger than ${maxBytes} bytes`
          end({ outcome: 'failed', reason, isTooLarge: true })
        } else if (bytes === wholeBytes) end(resultOf(Buffer.concat(chunks)))
        else if (bytes > SMALL_BYTES && this.#bufferedBytes > BUFFERED_MAX_BYTES) {
          fail('too many machines send large answers at once')
        }
      })
      // Send the head and the form together: old clients read only the part of a form that arrives
      // with the head.
      socket.cork()
      for (const part of requestOf(host, command)) socket.write(part)
      socket.uncork()
    })
  }
}

/** Calls that wait for a socket, in order. */
class Lane {
  readonly waiting = new Set<() => void>()
  open = 0

  admit(count: number): void {
    const openMax = this.open + count
    for (const begin of this.waiting) {
      if (this.open >= openMax) return
      this.waiting.delete(begin)
      this.open += 1
      begin()
    }
  }
}

/** Caches encoded forms, since thousands of machines may receive the same large command at once. */
const forms = new WeakMap<object, Buffer>()

function requestOf(host: string, command: Command): readonly (string | Buffer)[] {
  const { name, params = {}, method = 'GET' } = command
  const form = forms.get(params) ?? Buffer.from(new URLSearchParams(params).toString())
  forms.set(params, form)
  const head = ` HTTP/1.1\r\nHost: ${host}\r\nUser-Agent: rollcall\r\nConnection: close\r\n`
  if (method === 'GET') return [`GET /${name}${form.length > 0 ? '?' : ''}`, form, `${head}\r\n`]
  // Before 1.7.1, `simple-http` ignores a form whose type names a character set.
  const type = 'Content-Type: application/x-www-form-urlencoded'
  return [`POST /${name}${head}${type}\r\nContent-Length: ${form.length}\r\n\r\n`, form]
}

function resultOf(bytes: Buffer): CallResult {
  const answer = answerIn(bytes)
  if (!answer) return { outcome: 'failed', reason: 'the answer is not HTTP, or incomplete' }
  const { status, text } = answer
  if (status === 200) return { outcome: 'answered', text }
  const reason = `the answer has status ${status}${adviceFor(status)}`
  const isNotFound = status === 404
  const isUnknownCommand = isNotFound || text.startsWith('Unknown command')
  return { outcome: 'rejected', reason, status, isUnknownCommand, isNotFound }
}

/**
 * Returns advice for an HTTP status. With `spring-mvc`, the application's filters run first, and
 * the application handles all unknown paths.
 */
function adviceFor(status: number): string {
  if (status === 404) {
    return '; spring-mvc needs its two beans, and no context path or servlet path; otherwise use simple-http'
  }
  const isLogin = [302, 303, 401, 403].includes(status)
  return isLogin ? "; the application must let the nodes call Sentinel's paths without a login" : ''
}
