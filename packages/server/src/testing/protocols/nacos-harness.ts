/**
 * The gRPC port of the Nacos front for a node of `setUpApp`.
 *
 * @module
 */

import { seededRandom } from '@rollcall/runtime'
import { NacosGrpc, type NacosGrpcOptions } from '../../fronts/nacos/grpc/index.ts'
import type { AppHarness } from '../app-harness.ts'
import { localTransport } from './local-transport.ts'
import { NacosClient, type NacosClientOptions } from './nacos-client.ts'

export interface NacosGrpcHarness extends AsyncDisposable {
  readonly port: number
  /** Returns a client that is set up. It ends with the harness at the latest. */
  connect(options?: Omit<NacosClientOptions, 'port'>): Promise<NacosClient>
  /** Sends the clients away and closes the port, as a node that stops. */
  stop(): Promise<void>
}

/** Listens on a free port of loopback. Silent connections stay open, unless `detectsSilence` is set. */
export async function setUpNacosGrpc(
  { options }: Pick<AppHarness, 'options'>,
  setUp: Pick<
    NacosGrpcOptions,
    'createParts' | 'detectsSilence' | 'backlogMaxBytes' | 'startThread'
  > = {},
): Promise<NacosGrpcHarness> {
  const grpc = new NacosGrpc({
    ...options,
    random: seededRandom(1),
    detectsSilence: false,
    startThread: localTransport(options.clock),
    ...setUp,
  })
  const port = await grpc.listen({ host: '127.0.0.1', port: 0 })
  const clients: NacosClient[] = []
  let closed: Promise<void> | undefined
  const close = (): Promise<void> => (closed ??= grpc[Symbol.asyncDispose]())
  return {
    port,
    async connect(given = {}) {
      const client = await NacosClient.connect({ ...given, port })
      clients.push(client)
      return client
    },
    stop: () => grpc.sendAway().then(close),
    async [Symbol.asyncDispose]() {
      await close()
      for (const client of clients) client.destroy()
    },
  }
}
