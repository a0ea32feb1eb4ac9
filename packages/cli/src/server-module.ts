/**
 * The part of `@rollcall/server` that the command line uses. It is loaded lazily, so that client
 * commands start fast.
 *
 * @module
 */

import type { KeyObject, X509Certificate } from 'node:crypto'
import type { Need, Rights, Risk } from '@rollcall/protocol'
import type { Reloads } from '@rollcall/runtime'

/** Options by their names in camel case (`logLevel`), with unparsed values; switches are true. */
export type ServerFlags = Record<string, string | boolean | undefined>

/** An option of the server, as it appears on the command line. */
export interface ServerOption {
  /** `--http` */
  readonly flag: string
  /** The placeholder of the value, such as `HOST:PORT`; a switch has none. */
  readonly argument?: string
  readonly description: string
  /** The equivalent environment variable. */
  readonly env: string
}

interface ServerSources {
  readonly flags: ServerFlags
  readonly env: Readonly<NodeJS.ProcessEnv>
  /** Receives a sentence for each option that has no effect. */
  readonly warn: (sentence: string) => void
}

interface RunOptions extends ServerSources {
  readonly stdout: (line: string) => void
  /** Receives the token of the node, if it has one, before it listens. */
  readonly onToken?: (token: string) => void
  readonly reloads: Reloads
  readonly signal: AbortSignal
  /** Aborting ends the delay of the stop. */
  readonly hurry: AbortSignal
}

export interface FilePrincipal {
  readonly name: string
  readonly tokens: readonly unknown[]
  readonly certificates: readonly string[]
  readonly networks: readonly string[]
  readonly claims: readonly ClaimRule[]
  readonly rights: Rights
}

interface ClaimRule {
  readonly issuer: string
  readonly claims: readonly (readonly [path: readonly string[], value: string])[]
}

/** The sender of a token of an issuer. */
export interface Bearer {
  readonly principals: readonly string[]
  readonly subject: { readonly id: string; readonly user: string | undefined }
  readonly caveats: readonly string[]
}

export interface AccessFile {
  readonly principals: ReadonlyMap<string, FilePrincipal>
  readonly issuers: readonly { readonly name: string }[]
  readonly unusedPolicies: readonly string[]
}

/** As PEM. */
export interface CertificateAndKey {
  readonly cert: string
  readonly key: string
}

export interface Authority {
  readonly certificate: X509Certificate
  readonly key: KeyObject
}

interface Lifespan {
  readonly nowMs: number
  readonly forMs: number
}

export interface ServerModule {
  createAuthority(lifespan: Lifespan): Promise<CertificateAndKey>
  issueWith(
    authority: Authority,
    wanted: Lifespan & {
      readonly use: 'serverAuth' | 'clientAuth'
      readonly names: readonly string[]
    },
  ): Promise<CertificateAndKey>
  /** The host names and IP addresses of a certificate. */
  certifiedHostsOf(certificate: X509Certificate): string[]
  /** Rejects with `invalid_argument`, which has the `problems` of a readable file in its details. */
  readAccessFile(path: string): Promise<AccessFile>
  /** `file` is a result of `readAccessFile`. */
  bearerOf(file: AccessFile, issuer: string, claims: Readonly<Record<string, unknown>>): Bearer
  /** Gets the keys of the issuer, and rejects as a node would. */
  bearerOfToken(path: string, file: AccessFile, token: string): Promise<Bearer>
  claimRuleText(rule: ClaimRule): string
  hashToken(token: string): string
  /** Completes "may …". */
  describeNeed(need: Need): string
  readonly serverOptions: readonly ServerOption[]
  /** Runs a node until `signal` aborts; resolves to the exit code. */
  runServer(options: RunOptions): Promise<number>
  /** Formats the configuration that a node with these options would have. */
  printConfig(options: ServerSources & { readonly json: boolean }): Promise<string>
  /** Checks that configuration and this machine. */
  checkConfig(
    options: ServerSources,
  ): Promise<{ checks: readonly string[]; risks: readonly Risk[] }>
}

export async function loadServer(): Promise<ServerModule> {
  return import('@rollcall/server')
}
