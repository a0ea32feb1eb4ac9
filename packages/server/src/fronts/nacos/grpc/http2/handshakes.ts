/**
 * TLS in the transport thread, with the code of the HTTP port. The main thread reads the certificate
 * files, and decides whether a client without TLS gets answers.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Clock, ClockAndLog } from '@rollcall/runtime'
import { ClientConnections } from '../../../../http/connections/client-connections.ts'
import { HANDSHAKE_WITHIN_MS, startsTls } from '../../../../http/connections/tls-connections.ts'
import type { TlsFiles } from '../../../../security/index.ts'

export class Handshakes {
  readonly #clock: Clock
  readonly #serve: (socket: Socket) => void
  readonly #secure: ClientConnections
  readonly #files: { current: TlsFiles; onChange(listener: () => void): void }
  readonly #catchUp = { isUnderWay: false }
  #onChange: (() => void) | undefined

  /** Passes each connection to `serve`: after its handshake, or at once if it does not use TLS. */
  constructor(current: TlsFiles, { clock, log }: ClockAndLog, serve: (socket: Socket) => void) {
    this.#clock = clock
    this.#serve = serve
    this.#files = { current, onChange: (listener) => void (this.#onChange = listener) }
    const handshake = { handshakeWithinMs: HANDSHAKE_WITHIN_MS, protocols: ['h2'] }
    const options = { ...handshake, files: this.#files, catchUp: this.#catchUp, clock, log }
    this.#secure = new ClientConnections(options, serve)
  }

  /** Uses new certificates, and closes the connections whose client CA is no longer trusted. */
  use(files: TlsFiles): void {
    this.#files.current = files
    this.#onChange?.()
  }

  /** `wasPaused` says whether the connection may have waited while the process was paused. */
  begin(socket: Socket, wasPaused: boolean): void {
    this.#catchUp.isUnderWay = wasPaused
    const destroy = (): void => void socket.destroy()
    const cancel = this.#clock.after(HANDSHAKE_WITHIN_MS, destroy)
    socket.on('error', destroy).once('close', cancel)
    socket.once('data', (first: Buffer) => {
      cancel()
      socket.off('close', cancel).pause().unshift(first)
      if (startsTls(first)) this.#secure.accept(socket)
      else this.#serve(socket)
    })
  }
}
