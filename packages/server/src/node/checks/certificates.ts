/**
 * Checks when the configured certificates expire, whether the TLS files are usable, and whether the
 * certificate is valid for the node's own address.
 *
 * @module
 */

import { X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { certificateBlocks, decodePem, hasCode } from '@rollcall/protocol'
import type { Config } from '../../config/index.ts'
import { uncoveredOwnHost, type NodeAddresses } from '../advertised-host.ts'
import { faultText, readTlsFiles, type ServedTls, type TlsPaths } from '../tls-files.ts'

const DAY_MS = 86_400_000
const WARN_BEFORE_MS = 30 * DAY_MS

export interface CertificateFile {
  readonly option: string
  readonly path: string
  /** Undefined if the file does not contain a readable certificate. */
  readonly expiresMs: number | undefined
}

export interface TlsState {
  /** Undefined if no version of the files was usable. */
  readonly current: ServedTls | undefined
  readonly problem: string | undefined
}

/** Reads the TLS files without a running node. Returns undefined without `--tls-cert`. */
export async function readTlsState(paths: TlsPaths): Promise<TlsState | undefined> {
  try {
    const current = await readTlsFiles(paths)
    return current && { current, problem: undefined }
  } catch (error) {
    if (!hasCode(error, 'invalid_argument')) throw error
    return { current: undefined, problem: error.message }
  }
}

export function tlsRisks(
  config: TlsPaths & NodeAddresses,
  { current, problem }: TlsState,
  nowMs: number,
): string[] {
  const { tlsCert = '', tlsClientCa = '' } = config
  const uncovered = current && uncoveredOwnHost(config, current.certificate)
  const expiring = [
    { option: '--tls-cert', path: tlsCert, expiresMs: current?.expiresMs },
    { option: '--tls-client-ca', path: tlsClientCa, expiresMs: current?.authoritiesExpireMs },
  ].filter(({ expiresMs }) => expiresMs !== undefined)
  const kept = current ? ' The node uses the last good files, and would fail after a restart.' : ''
  const unusable = problem === undefined ? [] : [problem + kept]
  const ofTime = certificateRisks(expiring, nowMs, 'replace it')
  // Report other faults of the files with which the node has started. An expiry is already reported
  // above.
  const fault =
    current && ofTime.length === 0 ? faultText({ tlsCert, tlsClientCa }, current, nowMs) : undefined
  return [
    ...unusable,
    ...ofTime,
    ...(fault === undefined ? [] : [fault]),
    ...lostNameRisks(current, nowMs),
    ...(uncovered?.isMistake === true ? [uncovered.message] : []),
  ]
}

/** Reports an advertised host that the certificate lacks, where that may be intended. */
export function tlsNotes(config: NodeAddresses, { current }: TlsState): string[] {
  const uncovered = current && uncoveredOwnHost(config, current.certificate)
  return uncovered?.isMistake === false ? [uncovered.message] : []
}

function lostNameRisks(current: ServedTls | undefined, nowMs: number): string[] {
  const { names = [], untilMs = 0 } = current?.lost ?? {}
  if (untilMs <= nowMs) return []
  return [
    `The new certificate lacks names that the old one had (${names.join(', ')}), so clients that use them cannot connect; issue it with these names, unless they are retired.`,
  ]
}

/** Reads the certificates for etcd. */
export async function readCertificates({
  etcdCa,
  etcdCert,
}: Pick<Config, 'etcdCa' | 'etcdCert'>): Promise<CertificateFile[]> {
  const files: CertificateFile[] = []
  // An expired CA does no harm beside a valid CA, but every certificate of a chain must be valid.
  if (etcdCa !== undefined)
    files.push({ option: '--etcd-ca', path: etcdCa, expiresMs: await expiryOf(etcdCa, Math.max) })
  if (etcdCert !== undefined) {
    const expiresMs = await expiryOf(etcdCert, Math.min)
    files.push({ option: '--etcd-cert', path: etcdCert, expiresMs })
  }
  return files
}

export function certificateRisks(
  files: readonly CertificateFile[],
  nowMs: number,
  remedy: string = 'replace it, and restart the node',
): string[] {
  return files.flatMap(({ option, path, expiresMs }) => {
    const named = `The certificate of ${option}, "${path}",`
    if (expiresMs === undefined) return `${named} cannot be read; check the file.`
    if (expiresMs - nowMs > WARN_BEFORE_MS) return []
    const day = new Date(expiresMs).toISOString().slice(0, 10)
    const verb = expiresMs <= nowMs ? 'expired' : 'expires'
    return `${named} ${verb} on ${day}; ${remedy}.`
  })
}

async function expiryOf(
  path: string,
  choose: (...times: number[]) => number,
): Promise<number | undefined> {
  try {
    const blocks = certificateBlocks(decodePem(await readFile(path), path))
    if (blocks.length === 0) return undefined
    return choose(...blocks.map((block) => Date.parse(new X509Certificate(block).validTo)))
  } catch {
    // A system error and a malformed certificate both mean that the file is unusable.
    return undefined
  }
}
