/**
 * The files with which a node serves TLS to clients.
 *
 * @module
 */

import { decodePem, invalidArgument } from '@rollcall/protocol'
import { FollowedFiles, readFiles, type FollowedFilesOptions } from '@rollcall/runtime/files'
import type { Clock, Logger, Reloads } from '@rollcall/runtime'
import type { Config } from '../config/index.ts'
import {
  servingFaultOf,
  certifiedHostsOf,
  uncoveredHosts,
  parseTlsFiles,
  type TlsFiles,
} from '../security/index.ts'
import { uncoveredOwnHost, type NodeAddresses } from './advertised-host.ts'

export type TlsPaths = Partial<Pick<Config, 'tlsCert' | 'tlsKey' | 'tlsClientCa'>>

export interface ServedTls extends TlsFiles {
  /**
   * The names that earlier certificates had and this certificate lacks. Clients that use these
   * names cannot connect.
   */
  readonly lost?: { readonly names: readonly string[]; readonly untilMs: number }
}

interface Following {
  readonly clock: Pick<Clock, 'sleep' | 'wallMs'>
  readonly log: Logger
  readonly reloads?: Reloads | undefined
}

/** A name may have been dropped on purpose, so it counts as a risk only for this time. */
const LOST_FOR_MS = 86_400_000

/** Reads the files once. Undefined without `--tls-cert`. Rejects with `invalid_argument`. */
export async function readTlsFiles(paths: TlsPaths): Promise<TlsFiles | undefined> {
  const source = sourceOf(paths)
  return source && (await readFiles(source))
}

/**
 * Opens the TLS files and follows their changes. Returns undefined without `--tls-cert`. Rejects
 * with `invalid_argument`.
 */
export async function openTlsFiles(
  paths: TlsPaths & NodeAddresses,
  following: Following,
): Promise<FollowedFiles<ServedTls> | undefined> {
  const source = sourceOf(paths)
  const admit = (next: TlsFiles, current: ServedTls): ServedTls =>
    admitted({ next, current }, paths, following)
  const { clock, log, reloads } = following
  if (!source) return undefined
  const files = await FollowedFiles.open<ServedTls>({ ...source, admit, clock, log, reloads })
  const uncovered = uncoveredOwnHost(paths, files.current.certificate)
  // Warn only if it is not a mistake. A mistake is a risk, and the node logs all risks at its
  // start.
  if (uncovered?.isMistake === false)
    log.warn({ reason: uncovered.message }, 'the certificate lacks the advertised address')
  return files
}

/** Returns why no client could connect with these files now, as a sentence. */
export function faultText(paths: TlsPaths, files: TlsFiles, nowMs: number): string | undefined {
  const fault = servingFaultOf(files, nowMs)
  const path = fault?.option === '--tls-cert' ? paths.tlsCert : paths.tlsClientCa
  return fault && `Cannot use ${fault.option} ${path}: ${fault.problem}.`
}

/**
 * Decides whether new TLS files replace the current files. Faulty files are accepted only if the
 * current files are faulty too.
 */
function admitted(
  { next, current }: { readonly next: TlsFiles; readonly current: ServedTls },
  paths: TlsPaths,
  { clock, log }: Following,
): ServedTls {
  const nowMs = clock.wallMs()
  const fault = faultText(paths, next, nowMs)
  if (fault !== undefined && !servingFaultOf(current, nowMs)) throw invalidArgument(fault)
  const earlier = current.lost && current.lost.untilMs > nowMs ? current.lost.names : []
  const names = uncoveredHosts(next.certificate, [
    ...earlier,
    ...certifiedHostsOf(current.certificate),
  ])
  if (names.length === 0) return next
  log.warn({ names }, 'the new certificate lacks names that the old one had')
  return { ...next, lost: { names, untilMs: nowMs + LOST_FOR_MS } }
}

function sourceOf({
  tlsCert,
  tlsKey,
  tlsClientCa,
}: TlsPaths): Omit<FollowedFilesOptions<TlsFiles>, keyof Following> | undefined {
  if (tlsCert === undefined) return undefined
  const paths = [tlsCert, tlsKey, tlsClientCa].filter((path) => path !== undefined)
  return {
    what: 'the TLS file',
    paths,
    decode: decodePem,
    parse: (texts) => {
      const file = (option: string, path: string) => {
        return { option, path, text: texts[paths.indexOf(path)] ?? '' }
      }
      const cert = file('--tls-cert', tlsCert)
      const key = tlsKey === undefined ? cert : file('--tls-key', tlsKey)
      const clientCa = tlsClientCa === undefined ? undefined : file('--tls-client-ca', tlsClientCa)
      return parseTlsFiles({ cert, key, clientCa })
    },
  }
}
