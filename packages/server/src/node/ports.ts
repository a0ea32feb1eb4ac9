/**
 * Opens the ports other than the HTTP port: DNS with `--dns`, and Nacos gRPC with `--nacos-grpc`.
 *
 * @module
 */

import { isWildcard } from '@rollcall/protocol'
import type { Random } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { formatListenAddress, parseListenAddress, type Config } from '../config/index.ts'
import type { DnsOptions } from '../fronts/dns/index.ts'
import { createAuthorize, hostOfAddress } from '../security/index.ts'
import type { AccessFile } from './access/access.ts'
import type { AppOptions } from '../fronts/app.ts'
import type { NacosGrpc } from '../fronts/nacos/grpc/index.ts'

export interface DnsParts extends Pick<
  DnsOptions,
  'operationsOf' | 'consul' | 'readiness' | 'metrics' | 'clock' | 'random' | 'log' | 'workingMemory'
> {
  readonly config: Config
  readonly access: AccessFile | undefined
}

/** Returns undefined without `--dns`. Rejects with `unavailable` if the address cannot be used. */
export async function openDns(parts: DnsParts): Promise<AsyncDisposable | undefined> {
  const { config, access, log } = parts
  const listenAt = config.dns === undefined ? undefined : parseListenAddress(config.dns)
  if (!listenAt) return undefined
  const { serveDns } = await import('../fronts/dns/index.ts')
  const advertised =
    config.advertise === undefined ? config.http.host : hostOfAddress(config.advertise)
  const server = await serveDns({
    ...parts,
    listenAt,
    domains: config.dnsDomain,
    ttl: config.dnsTtl,
    answersMax: config.dnsAnswers,
    rate: config.dnsRate,
    ownHost: isWildcard(listenAt.host) ? advertised : listenAt.host,
    // A DNS query has no token and no proxy header.
    authorize: createAuthorize(undefined, { file: access }),
  })
  const address = formatListenAddress({ ...listenAt, port: server.port })
  const readers = access ? 'by network, as in the access file' : 'everyone'
  log.info({ address, domains: config.dnsDomain, readers }, 'listening for DNS queries')
  if (config.token !== undefined && !access) {
    log.warn({ address }, 'DNS answers without the token; limit it to networks with --access')
  }
  return server
}

export interface NacosParts extends AppOptions {
  readonly config: Config
  readonly random: Random
}

/**
 * Returns undefined without `--nacos-grpc`. The port closes with `app`. Rejects with `unavailable`
 * if the address cannot be used.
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
