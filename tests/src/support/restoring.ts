/**
 * A restore on a separate connection, with its progress.
 *
 * @module
 */

import { once } from 'node:events'
import { request, type ClientRequest, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { API_BASE, type Problem, type RestoreAnswer, type RestoreStatus } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { Client } from 'undici'

export interface RestoreEnd {
  readonly status: number
  readonly body: RestoreAnswer | Problem
}

/** An upload that a test can pause. Disposing aborts it. */
export class Restoring implements AsyncDisposable {
  readonly #url: string
  readonly #request: ClientRequest
  readonly #client: Client
  /** Undefined if the connection was lost before the response. */
  readonly ended: Promise<RestoreEnd | undefined>

  /** Sends the headers with the size of the file, but no content yet. */
  constructor(url: string, bytes: number, query = '') {
    this.#url = url
    this.#client = new Client(url)
    this.#request = request(`${url}${API_BASE}/restore${query}`, {
      method: 'POST',
      headers: { 'content-length': bytes },
      agent: false,
    })
    this.ended = endOf(this.#request).catch(() => undefined)
    this.#request.on('error', () => {})
  }

  send(bytes: Uint8Array): void {
    this.#request.write(bytes)
  }

  /** Returns the response. Rejects without one. */
  async answer(): Promise<RestoreEnd> {
    const end = await this.ended
    if (!end) throw new Error(`${this.#url} did not answer the restore.`)
    return end
  }

  async status(): Promise<RestoreStatus> {
    const { body } = await this.#client.request({ method: 'GET', path: `${API_BASE}/restore` })
    return (await body.json()) as RestoreStatus
  }

  /** Polls without a delay in the last steps of a restore, which are short. */
  async untilIt(what: string, isSo: (status: RestoreStatus) => boolean): Promise<RestoreStatus> {
    const look = async () => {
      const status = await this.status()
      if (isSo(status)) return status
      const { state, progress } = status
      const isLate = state === 'writing' ? (progress ?? 0) > 0.5 : state === 'flipping'
      if (!isLate) await setTimeout(10)
      return undefined
    }
    return until(`the restore ${what}`, look, { everyMs: 0 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#request.destroy()
    await this.#client.destroy()
  }
}

/** Restores a file and returns the response. */
export async function restoreWhole(url: string, file: Buffer, query = ''): Promise<RestoreEnd> {
  await using restoring = new Restoring(url, file.length, query)
  restoring.send(file)
  return await restoring.answer()
}

async function endOf(sent: ClientRequest): Promise<RestoreEnd> {
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  const body = JSON.parse(await text(response)) as RestoreEnd['body']
  return { status: response.statusCode ?? 0, body }
}
