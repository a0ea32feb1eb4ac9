/**
 * Sends requests to Prometheus or a compatible store. Errors and `shownUrl` contain no secrets.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { Agent, request, type IncomingMessage } from 'node:http'
import { Agent as TlsAgent, request as tlsRequest } from 'node:https'
import {
  certificateBlocks,
  decodePem,
  decodeText,
  fileAdvice,
  invalidArgument,
  RegistryError,
} from '@rollcall/protocol'
import {
  fieldOf,
  isSystemError,
  LinkedSignal,
  messageOf,
  readUpTo,
  reasonOf,
  type Clock,
} from '@rollcall/runtime'

export interface StoreSettings {
  /** May contain `USER:PASSWORD@`. */
  readonly url: string
  /**
   * A file with a line `Name: value` for each header. It is read for each request, so a token in it
   * can be rotated.
   */
  readonly headersFile?: string | undefined
  /** A PEM file with the CAs for an https server. Default: the CAs that Node.js trusts. */
  readonly caFile?: string | undefined
}

export interface StoreRequest {
  /** Is appended to the path of the URL. */
  readonly path?: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array | string
  readonly timeoutMs: number
  /** The limit for the answer. */
  readonly maxBytes: number
  /** Whether the status is enough. A body that is too large or breaks off then counts as empty. */
  readonly isBodyOptional?: boolean
  readonly signal?: AbortSignal
}

export interface StoreAnswer {
  readonly status: number
  readonly text: string
}

const HEADER = /^([\w-]+):\s*(.*)$/

interface Parts {
  readonly url: URL
  readonly headersFile: string | undefined
  readonly agent: Agent
  readonly clock: Clock
}

export class SeriesStore implements Disposable {
  readonly shownUrl: string
  readonly #parts: Parts

  /** Rejects with `invalid_argument`. `option` names the source of the URL in that error. */
  static async open(
    settings: StoreSettings,
    { option, clock }: { readonly option: string; readonly clock: Clock },
  ): Promise<SeriesStore> {
    const { headersFile, caFile } = settings
    const url = URL.canParse(settings.url) ? new URL(settings.url) : undefined
    if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
      throw invalidArgument(`${option} must be a URL that begins with http:// or https://.`)
    }
    if (/%(?![\da-f]{2})/i.test(`${url.username}:${url.password}`)) {
      throw invalidArgument(`Write "%" as %25 in the user and password of ${option}.`)
    }
    await headersIn(headersFile)
    const ca = caFile === undefined ? undefined : decodePem(await bytesOf(caFile), caFile)
    if (ca !== undefined && certificateBlocks(ca).length === 0) {
      throw invalidArgument(`${caFile} has no certificate. Name a file in PEM format.`)
    }
    const options = { keepAlive: true, ...(ca !== undefined && { ca }) }
    const agent = url.protocol === 'https:' ? new TlsAgent(options) : new Agent(options)
    return new SeriesStore({ url, headersFile, agent, clock })
  }

  private constructor(parts: Parts) {
    this.shownUrl = parts.url.origin + parts.url.pathname
    this.#parts = parts
  }

  /**
   * Sends a request and returns the response, whatever its status. Does not follow redirects. If
   * the request fails, rejects with `unavailable`. The detail `tls` is then `absent` if the server
   * does not speak TLS, and `untrusted` if its certificate is rejected.
   */
  async post(call: StoreRequest): Promise<StoreAnswer> {
    using limited = new LinkedSignal(call.signal)
    const late = (): Error => new Error(`no answer within ${call.timeoutMs / 1_000} s`)
    limited.limit(this.#parts.clock, call.timeoutMs, late)
    try {
      const response = await this.#send(call, limited.signal)
      const body = bodyOf(response, call.maxBytes)
      const text = await (call.isBodyOptional ? body.catch(() => '') : body)
      return { status: response.statusCode ?? 0, text }
    } catch (error) {
      const { reason, tls } = failureOf(limited.signal.aborted ? reasonOf(limited.signal) : error)
      const advice = tls === 'absent' ? ' It does not speak TLS: use http://.' : ''
      const message = `${this.shownUrl} failed (${reason}).${advice}`
      throw new RegistryError('unavailable', message, { details: tls ? { tls } : {} })
    }
  }

  [Symbol.dispose](): void {
    this.#parts.agent.destroy()
  }

  async #send(
    { path, body, ...call }: StoreRequest,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const url = new URL(this.#parts.url)
    if (path !== undefined) url.pathname = url.pathname.replace(/\/+$/, '') + path
    const own = await headersIn(this.#parts.headersFile)
    // A proxy may require a certain user agent, so this is the only header that the file overrides.
    const agent = own['user-agent'] ?? call.headers['user-agent'] ?? 'rollcall'
    const headers = { ...own, ...call.headers, 'user-agent': agent }
    const options = { method: 'POST', headers, agent: this.#parts.agent, signal }
    return new Promise((resolve, reject) => {
      const send = url.protocol === 'https:' ? tlsRequest : request
      send(url, options, resolve).on('error', reject).end(body)
    })
  }
}

/**
 * Returns a short reason for a failure. The error for a host with several addresses has no message,
 * and OpenSSL's messages are long.
 */
function failureOf(error: unknown): { reason: string; tls?: 'absent' | 'untrusted' } {
  const code = fieldOf(error, 'code')
  if (typeof code !== 'string') return { reason: messageOf(error) }
  if (code === 'EPROTO') return { reason: code, tls: 'absent' }
  const reason = messageOf(error) || code
  return /CERT|UNABLE_TO_/.test(code) ? { reason, tls: 'untrusted' } : { reason }
}

async function bodyOf(response: IncomingMessage, maxBytes: number): Promise<string> {
  const tooLarge = () => new Error(`the answer is larger than ${maxBytes} bytes`)
  return (await readUpTo(response, maxBytes, tooLarge)).toString()
}

async function headersIn(file: string | undefined): Promise<Record<string, string>> {
  const headers: Record<string, string> = {}
  const lines =
    file === undefined ? [] : decodeText(await bytesOf(file), { name: file }).split('\n')
  for (const [at, line] of lines.map((text) => text.trim()).entries()) {
    if (line === '' || line.startsWith('#')) continue
    const [, name, value = ''] = HEADER.exec(line) ?? []
    if (name === undefined || /[^\t -~]/.test(value)) {
      throw invalidArgument(
        `Line ${at + 1} of ${file} is not a header. Write one header per line, such as "Authorization: Bearer TOKEN".`,
      )
    }
    headers[name.toLowerCase()] = value
  }
  return headers
}

function bytesOf(file: string): Promise<Uint8Array> {
  return readFile(file).catch((error: unknown) => {
    if (!isSystemError(error)) throw error
    throw invalidArgument(`Cannot read ${file} (${error.code}); ${fileAdvice(error.code, 'read')}.`)
  })
}
