/**
 * Opens the gRPC port of the Nacos front, on a node with `--nacos-grpc`.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { formatListenAddress, parseListenAddress, type Config } from '../config/index.ts'
import type { AppOptions } from '../fronts/app.ts'
import type { NacosGrpc } from '../fronts/nacos/grpc/index.ts'

export interface NacosParts extends AppOptions {
  readonly config: Config
  readonly random: Random
}

/**
 * Returns undefined without the option. The port closes with `app`. Rejects with `unavailable` if
 * the address cannot be used.
 */
export async function openNacos(
  app: FastifyInstance,
  parts: NacosParts,
): Promise<NacosGrpc | undefined> {
  const { config, log } = parts
  const listenAt = config.nacosGrpc === undefined ? undefined : parseListenAddress(config.nacosGrpc)
  if (!listenAt) return undefined
  const { NacosGrpc } = await import('../fronts/nacos/grpc/index.ts')
  const grpc = new NacosGrpc(parts)
  app.addHook('onClose', async () => grpc[Symbol.asyncDispose]())
  const address = formatListenAddress({ ...listenAt, port: await grpc.listen(listenAt) })
  log.info({ address }, 'listening for Nacos clients')
  return grpc
}
