/**
 * Checks whether the program that `register` runs answers.
 *
 * @module
 */

import type { OwnPort, Probe } from '@rollcall/client/listing'
import { invalidArgument } from '@rollcall/protocol'

const ANSWER_WITHIN_MS = 3_000
const HELP = 'Use "tcp", "http:/PATH" or a URL'

export type Check =
  | { readonly kind: 'tcp' }
  | { readonly kind: 'path'; readonly path: string }
  | { readonly kind: 'url'; readonly url: string }

export interface Problem {
  /** The same for the same fault. It is published, so it contains no query and no body. */
  readonly reason: string
  /** Nothing listens, which is normal while a program starts. */
  readonly isClosed: boolean
}

/** Reads the value of `--check`. */
export function parseCheck(text: string, port: number | undefined): Check {
  if (/^https?:\/\//.test(text)) return urlCheck(text)
  const path = /^http:(\/.*)$/.exec(text)?.[1]
  if (path === undefined && text !== 'tcp') throw unknown(text)
  if (port === undefined) throw invalidArgument(`--check ${text} needs --port.`)
  return path === undefined ? { kind: 'tcp' } : { kind: 'path', path }
}

function urlCheck(url: string): Check {
  if (!URL.canParse(url)) throw unknown(url)
  const { username, password } = new URL(url)
  if (username === '' && password === '') return { kind: 'url', url }
  throw invalidArgument('--check cannot send a user or a password. Use a URL that needs none.')
}

function unknown(text: string): Error {
  return invalidArgument(`--check "${text}" is not known. ${HELP}.`)
}

/** Checks a program at the address that is published for its port. */
export class HealthCheck {
  readonly #check: Check
  readonly #port: OwnPort | undefined
  readonly #probe: Probe
  #address: string | undefined

  constructor(check: Check, port: OwnPort | undefined, probe: Probe) {
    this.#check = check
    this.#port = port
    this.#probe = probe
  }

  /** Where the port has answered last; before that, the address of the network card. */
  get address(): string | undefined {
    return this.#address ?? this.#port?.onCard
  }

  /** Resolves to undefined if the program answers as expected. Never rejects. */
  async run(): Promise<Problem | undefined> {
    const port = this.#port
    if (!port) return await this.#asked('')
    // After a reload, a program may have left the card, or may no longer be on loopback alone.
    const wasOnCard = this.#address === port.onCard
    const problem = wasOnCard ? await this.#checked(port.onCard) : undefined
    if (wasOnCard && problem?.isClosed !== true) return problem
    const found = await port.find()
    if (found === undefined)
      return { reason: `nothing answers on port ${port.number}`, isClosed: true }
    this.#address = found
    return await this.#asked(found)
  }

  async #checked(address: string): Promise<Problem | undefined> {
    if (this.#check.kind !== 'path' && !(await this.#probe(address, ANSWER_WITHIN_MS))) {
      return { reason: `nothing answers at ${address}`, isClosed: true }
    }
    return await this.#asked(address)
  }

  async #asked(address: string): Promise<Problem | undefined> {
    const check = this.#check
    if (check.kind === 'tcp') return undefined
    return await answerProblem(check.kind === 'url' ? check.url : address + check.path)
  }
}

async function answerProblem(url: string): Promise<Problem | undefined> {
  const shown = url.replace(/[?#].*/s, '')
  try {
    const answer = await fetch(url, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) })
    await answer.body?.cancel()
    return answer.ok ? undefined : { reason: `${shown} answers ${answer.status}`, isClosed: false }
  } catch (error) {
    const why = causeOf(error)
    return { reason: `${shown} does not answer (${why})`, isClosed: why === 'ECONNREFUSED' }
  }
}

function causeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  if (error.name === 'TimeoutError') return `timeout after ${ANSWER_WITHIN_MS / 1_000} s`
  if (error.cause !== undefined) return causeOf(error.cause)
  const { code = '' } = error as NodeJS.ErrnoException
  return /^E[A-Z_]+$/.test(code) ? code : error.message
}
