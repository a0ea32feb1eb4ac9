/**
 * The files with which a node serves TLS to clients.
 *
 * @module
 */

import { decodePem } from '@rollcall/protocol'
import { FollowedFiles, readFiles, type FollowedFilesOptions } from '@rollcall/runtime/files'
import type { Config } from '../config/index.ts'
import { parseTlsFiles, type TlsFiles } from '../security/index.ts'

export type TlsPaths = Pick<Config, 'tlsCert' | 'tlsKey' | 'tlsClientCa'>

type Following = Pick<FollowedFilesOptions<TlsFiles>, 'clock' | 'log'>

/** Reads the files once. Undefined without `--tls-cert`. Rejects with `invalid_argument`. */
export async function readTlsFiles(paths: TlsPaths): Promise<TlsFiles | undefined> {
  const source = sourceOf(paths)
  return source && (await readFiles(source))
}

/** Undefined without `--tls-cert`. Rejects with `invalid_argument`. */
export async function openTlsFiles(
  paths: TlsPaths,
  { clock, log }: Following,
): Promise<FollowedFiles<TlsFiles> | undefined> {
  const source = sourceOf(paths)
  return source && (await FollowedFiles.open({ ...source, clock, log }))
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
