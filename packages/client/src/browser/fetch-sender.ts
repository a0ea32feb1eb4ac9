/**
 * Sends requests with the global `fetch`, for browsers.
 *
 * @module
 */

import type { HttpRequest, HttpResponse, Sender } from '../http/sender.ts'

export const fetchSender: Sender = {
  send({ origin, path, ...init }: HttpRequest): Promise<HttpResponse> {
    // A cached response could have headers that no longer apply.
    const uncached = { ...init, cache: 'no-store' }
    return answer(new Request(origin + path, uncached))
  },
  close: () => Promise.resolve(),
}

async function answer(request: Request): Promise<HttpResponse> {
  const response = await fetch(request)
  return {
    status: response.status,
    header: (name) => response.headers.get(name) ?? undefined,
    text: () => response.text(),
    bytes: async () => new Uint8Array(await response.arrayBuffer()),
    chunks: () => chunksOf(response),
  }
}

/** Not every browser can iterate over a `ReadableStream`. */
async function* chunksOf({ body }: Response): AsyncGenerator<Uint8Array, void, undefined> {
  const reader = body?.getReader()
  for (;;) {
    const step = await reader?.read()
    if (step === undefined || step.done) return
    yield step.value as Uint8Array
  }
}
