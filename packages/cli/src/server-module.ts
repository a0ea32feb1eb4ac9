/**
 * The part of `@rollcall/server` that the command line uses. It is loaded lazily, so that client
 * commands start fast. Other files import only these types.
 *
 * @module
 */

import type * as Server from '@rollcall/server'

export type {
  AccessList,
  Bearer,
  Principal,
  ServerOption,
  Authority,
  CertificateAndKey,
} from '@rollcall/server'

/** Options by their names in camel case (`logLevel`), with unparsed values; switches are true. */
export type ServerFlags = Record<string, string | boolean | undefined>

export type ServerModule = Omit<typeof Server, 'loadConfig' | 'RegistryNode'>

export async function loadServer(): Promise<ServerModule> {
  return import('@rollcall/server')
}
