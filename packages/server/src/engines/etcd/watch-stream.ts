import { cancellationOf, EtcdFailure, failureOf } from './client/etcd-failure.ts'
import type { WatchResponse, WatchStart } from './client/messages.ts'
import { METHODS } from './client/methods.ts'
import type { EtcdParts } from './local-state.ts'

/**
 * Runs one etcd watch, which ends when the member or the generation changes. Throws an
 * `EtcdFailure`.
 */
export async function* watchStream(
  { client, local }: EtcdParts,
  start: WatchStart,
  signals: readonly AbortSignal[],
): AsyncGenerator<WatchResponse> {
  const { stream, url } = await client.stream(METHODS.watch)
  const end = () => {
    stream.cancel()
  }
  // Errors can also arrive after the stream was cancelled.
  stream.on('error', () => {})
  const subscriptions = [client.onMoved(end), local.onGeneration(end)]
  for (const one of signals) one.addEventListener('abort', end, { once: true })
  if (signals.some(({ aborted }) => aborted)) end()
  try {
    stream.write({ create_request: start })
    for await (const response of stream as AsyncIterable<WatchResponse>) {
      if (response.canceled) throw canceled(response)
      yield response
    }
  } catch (error) {
    const failure = error instanceof EtcdFailure ? error : failureOf(error as never)
    if (signals.some(({ aborted }) => aborted) || client.url !== url) return
    if (failure.isPassing) client.leave(url)
    if (failure.kind === 'token_refused') client.forgetToken()
    throw failure
  } finally {
    for (const unsubscribe of subscriptions) unsubscribe()
    for (const one of signals) one.removeEventListener('abort', end)
    stream.cancel()
  }
}

function canceled({ compact_revision, cancel_reason }: WatchResponse): EtcdFailure {
  if (Number(compact_revision) > 0) return new EtcdFailure('compacted', cancel_reason)
  return cancellationOf(cancel_reason)
}
