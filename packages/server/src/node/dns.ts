/**
 * Starts the DNS front of a node with `--dns`.
 *
 * @module
 */

import { formatListenAddress, parseListenAddress, type Config } from '../config/index.ts'
import type { DnsOptions } from '../fronts/dns/index.ts'
import { createAuthorize, hostOfAddress } from '../security/index.ts'
import type { AccessFile } from './access.ts'

export interface DnsParts extends Pick<
  DnsOptions,
  'operationsOf' | 'readiness' | 'metrics' | 'clock' | 'random' | 'log'
> {
  readonly config: Config
  readonly access: AccessFile | undefined
}

const EVERY_ADDRESS: ReadonlySet<string> = new Set(['0.0.0.0', '::'])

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
    ownHost: EVERY_ADDRESS.has(listenAt.host) ? advertised : listenAt.host,
    // A query has no token, and no header of a proxy.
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
