/**
 * A small gRPC client of Nacos' protocol, for tests and benchmarks. It never connects again.
 *
 * @module
 */

import { once } from 'node:events'
import { connect, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2'
import { connect as connectTcp, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { connect as connectTls, type ConnectionOptions } from 'node:tls'
import { CALL_PATH, STREAM_PATH } from '../../fronts/nacos/grpc/channel.ts'
import { decodePayload, PREFIX_BYTES } from '../../fronts/nacos/grpc/payload.ts'

type Json = Readonly<Record<string, unknown>>
type Texts = Readonly<Record<string, string>>

export interface NacosMessage {
  readonly type: string
  readonly body: Json
}

export interface NacosClientOptions {
  readonly port: number
  readonly host?: string
  readonly token?: string | undefined
  readonly labels?: Texts
  readonly tls?: ConnectionOptions
  /** Whether it answers pushes, also the question whether it is alive. Default: true. */
  readonly acknowledges?: boolean
  /** Default: true, as the clients for Java since 2.3. */
  readonly sendsAbilities?: boolean
}

const HEAD = { ':method': 'POST', 'content-type': 'application/grpc', te: 'trailers' }
const OWN_PUSHES: ReadonlySet<string> = new Set(['SetupAckRequest', 'ClientDetectionRequest'])

export class NacosClient implements AsyncDisposable {
  /** Without those of the connection itself, unless it is a reset. Empty while `onPush` is set. */
  readonly pushes: NacosMessage[] = []
  readonly closed: Promise<void>
  readonly socket: Socket
  acknowledges: boolean
  connectionId = ''
  /** What the server has announced at the set-up. */
  abilities: unknown
  onPush: ((push: NacosMessage) => void) | undefined
  readonly #options: NacosClientOptions
  readonly #session: ClientHttp2Session
  readonly #taken = new WeakSet<NacosMessage>()
  readonly #waiting = new Set<() => void>()
  #stream: ClientHttp2Stream | undefined

  /** Opens a connection that is not set up. */
  constructor(options: NacosClientOptions) {
    const { port, host = '127.0.0.1', tls, acknowledges = true } = options
    this.#options = options
    this.acknowledges = acknowledges
    const socket = tls
      ? connectTls({ ...tls, port, host, ALPNProtocols: ['h2'] })
      : connectTcp({ port, host, noDelay: true })
    this.socket = socket
    this.#session = connect(`http://${host}:${port}`, { createConnection: () => socket })
    this.closed = new Promise((resolve) => {
      this.#session.on('error', () => {}).on('close', resolve)
    })
    void this.closed.then(() => this.#wake())
  }

  static async connect(options: NacosClientOptions): Promise<NacosClient> {
    const client = new NacosClient(options)
    await client.setUp().catch((error: unknown) => {
      client.destroy()
      throw error
    })
    return client
  }

  async setUp(): Promise<void> {
    const { labels = { source: 'sdk', module: 'naming' }, sendsAbilities = true } = this.#options
    const check = await this.ask('ServerCheckRequest')
    this.connectionId = String(check['connectionId'])
    this.#stream = this.#session.request({ ...HEAD, ':path': STREAM_PATH })
    this.#stream.on('error', () => {}).on('close', () => this.#session.close())
    readMessages(this.#stream, (push) => this.#receive(push))
    const setUp = {
      clientVersion: 'Nacos-Test-Client:v2.5.0',
      tenant: '',
      labels,
      abilityTable: sendsAbilities ? {} : null,
    }
    this.#stream.write(encodeRequest('ConnectionSetupRequest', setUp))
    if (sendsAbilities && check['supportAbilityNegotiation'] === true)
      await this.#until(() => this.abilities)
  }

  /** Returns any answer of Nacos. Rejects if gRPC fails. */
  call(type: string, body: Json = {}, headers: Texts = {}): Promise<NacosMessage> {
    const { token } = this.#options
    const all = token === undefined ? headers : { accessToken: token, ...headers }
    return this.send(encodeRequest(type, body, all))
  }

  /** Returns the body of a successful answer, and rejects for any other. */
  async ask(type: string, body: Json = {}, headers: Texts = {}): Promise<Json> {
    const answer = await this.call(type, body, headers)
    if (answer.body['resultCode'] === 200) return answer.body
    throw new Error(`${type} failed: ${JSON.stringify(answer)}`)
  }

  /** Makes a unary call with any bytes. */
  send(bytes: Buffer, path: string = CALL_PATH): Promise<NacosMessage> {
    return new Promise((resolve, reject) => {
      const stream = this.#session.request({ ...HEAD, ':path': path })
      let status = 'the connection has closed'
      const note = ({ 'grpc-status': code, 'grpc-message': text = '' }: Json): void => {
        if (typeof code === 'string') status = `gRPC ${code}: ${decodeURIComponent(text as string)}`
      }
      let answer: NacosMessage | undefined
      readMessages(stream, (message) => (answer = message))
      stream.on('response', note).on('trailers', note)
      stream.on('error', (error: Error) => (status += ` (${error.message})`))
      stream.on('close', () => (answer ? resolve(answer) : reject(new Error(status))))
      stream.end(bytes)
    })
  }

  /** Returns the oldest such push that no earlier call has returned. Rejects if the connection closes first. */
  nextPush(type: string, suits: (body: Json) => boolean = () => true): Promise<NacosMessage> {
    return this.#until(() => {
      const push = this.pushes.find(
        (one) => one.type === type && !this.#taken.has(one) && suits(one.body),
      )
      if (push) this.#taken.add(push)
      return push
    })
  }

  acknowledge({ type, body }: NacosMessage): void {
    const answer = { resultCode: 200, errorCode: 0, success: true, requestId: body['requestId'] }
    if (this.#stream?.writable)
      this.#stream.write(encodeRequest(type.replace(/Request$/, 'Response'), answer))
  }

  /** Ends the stream, and then the connection. */
  async close(): Promise<void> {
    const stream = this.#stream
    if (stream?.writable)
      await Promise.race([once(stream.end(), 'finish'), this.closed]).catch(() => {})
    // Node.js 26 sends the end of the stream only in the next turn of the event loop.
    await setImmediate()
    this.destroy()
    await this.closed
  }

  /** Ends the connection as the death of the process would. */
  destroy(): void {
    this.#session.destroy()
    this.socket.destroy()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.destroy()
    await this.closed
  }

  #receive(push: NacosMessage): void {
    if (push.type === 'SetupAckRequest') this.abilities = push.body['abilityTable']
    else if (this.acknowledges) this.acknowledge(push)
    if (!OWN_PUSHES.has(push.type)) {
      if (this.onPush) this.onPush(push)
      else this.pushes.push(push)
    }
    this.#wake()
    if (push.type === 'ConnectResetRequest' && this.acknowledges) void this.close()
  }

  #wake(): void {
    for (const wake of this.#waiting) wake()
    this.#waiting.clear()
  }

  async #until<T>(find: () => T | undefined): Promise<T> {
    for (;;) {
      const found = find()
      if (found !== undefined) return found
      if (this.#session.destroyed) throw new Error('The connection has closed.')
      await new Promise<void>((resolve) => this.#waiting.add(resolve))
    }
  }
}

/** Returns a message with its prefix. A text is taken as the JSON of the body. */
function encodeRequest(type: string, body: Json | string, headers: Texts = {}): Buffer {
  const entries = Object.entries(headers).map(([name, value]) =>
    field(7, field(1, name), field(2, value)),
  )
  const json = typeof body === 'string' ? body : JSON.stringify(body)
  const metadata = field(2, field(3, type), ...entries, field(8, '127.0.0.1'))
  const bytes = Buffer.concat([Buffer.alloc(PREFIX_BYTES), metadata, field(3, field(2, json))])
  bytes.writeUInt32BE(bytes.length - PREFIX_BYTES, 1)
  return bytes
}

function field(number: number, ...pieces: readonly (string | Buffer)[]): Buffer {
  const content = Buffer.concat(pieces.map((piece) => Buffer.from(piece)))
  const head = [number * 8 + 2]
  let rest = content.length
  for (; rest >= 128; rest >>>= 7) head.push((rest % 128) + 128)
  return Buffer.concat([Buffer.from([...head, rest]), content])
}

function readMessages(stream: ClientHttp2Stream, take: (message: NacosMessage) => void): void {
  let bytes: Buffer = Buffer.alloc(0)
  stream.on('data', (chunk: Buffer) => {
    bytes = bytes.length === 0 ? chunk : Buffer.concat([bytes, chunk])
    while (bytes.length >= PREFIX_BYTES && bytes.length >= PREFIX_BYTES + bytes.readUInt32BE(1)) {
      const end = PREFIX_BYTES + bytes.readUInt32BE(1)
      const { type, json } = decodePayload(bytes.subarray(PREFIX_BYTES, end))
      bytes = bytes.subarray(end)
      take({ type, body: JSON.parse(json.toString()) as Json })
    }
  })
}
