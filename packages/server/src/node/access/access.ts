/**
 * The access file of a node, and the rules for requests that follow from its configuration.
 *
 * @module
 */

import { hostname } from 'node:os'
import { decodeYaml } from '@rollcall/protocol/yaml'
import { FollowedFiles, readFiles, type FollowedFilesOptions } from '@rollcall/runtime/files'
import type { Config } from '../../config/index.ts'
import type { AppOptions } from '../../fronts/app.ts'
import {
  CALLERS,
  createAuthorize,
  createBrowserRule,
  type AccessList,
  type Audit,
  type AuditEvent,
  type RootToken,
} from '../../security/index.ts'
import { parseWithoutStall } from './access-thread.ts'
import type { Issuers } from '../issuers/issuers.ts'

export type AccessFile = FollowedFiles<AccessList>

/** What a node publishes about its access file in the metadata of its own instance. */
export interface PublishedAccess {
  /** The digest of the rights. Nodes of all releases compare it. */
  readonly digest: string
  /** The hash of the file's bytes, for operators. Nodes before 0.4.0 omit it. */
  readonly sha256: string | undefined
}

const DIGEST_CHARACTERS = 12

type Following = Pick<FollowedFilesOptions<AccessList>, 'clock' | 'log' | 'reloads'>

export interface AdmissionOptions extends Pick<AppOptions, 'clock' | 'tokenUses'> {
  readonly issuers: Issuers
  readonly root: RootToken | undefined
}

/** Reads an access file once. Rejects with `invalid_argument`. */
export function readAccessFile(path: string): Promise<AccessList> {
  return readFiles(sourceOf(path))
}

/**
 * Opens the access file and follows its changes. Returns undefined without `--access`. Rejects with
 * `invalid_argument`.
 */
export async function openAccessFile(
  { access }: Config,
  { clock, log, reloads }: Following,
): Promise<AccessFile | undefined> {
  return access === undefined
    ? undefined
    : FollowedFiles.open({ ...sourceOf(access), clock, log, reloads })
}

export function admissionOf(
  config: Config,
  file: AccessFile | undefined,
  { clock, tokenUses: uses, issuers, root }: AdmissionOptions,
): Pick<AppOptions, 'admitBrowser' | 'authorize' | 'accessFile' | 'tokenUses' | 'issuers'> {
  const { http, advertise, origins, token, trustedProxies } = config
  return {
    admitBrowser: createBrowserRule({
      hosts: [http.host, hostname(), ...(advertise === undefined ? [] : [advertise])],
      origins,
      // With an access file, `hasToken` is false: a web page could gain rights through the network
      // or the client certificate of its visitor.
      hasToken: token !== undefined && !file,
    }),
    authorize: createAuthorize(token, {
      file,
      issued: issuers.tokens,
      trustedProxies,
      clock,
      uses,
      root,
    }),
    tokenUses: uses,
    accessFile: file,
    issuers,
  }
}

/**
 * Writes the digest of the access file to the audit log, because the file may have changed while
 * the node was down. For each later version, it writes one line for each principal that changed.
 */
export function auditAccessFile(
  file: Pick<AccessFile, 'current' | 'onChange'>,
  audit: Pick<Audit, 'record'>,
): void {
  let last = file.current
  const line = (operation: string): AuditEvent => {
    const id = last.sha256.slice(0, DIGEST_CHARACTERS)
    return { principal: CALLERS.node.principal, by: 'file', operation, id, result: 'ok' }
  }
  audit.record(line('access.load'))
  file.onChange((current) => {
    const changes = current.changesSince(last)
    last = current
    for (const change of changes) audit.record({ ...line('access.change'), ...change })
  })
}

export function accessMetadata(file: AccessFile | undefined): Readonly<Record<string, string>> {
  if (!file) return {}
  const { digest, sha256 } = file.current
  return {
    access: digest.slice(0, DIGEST_CHARACTERS),
    access_sha256: sha256.slice(0, DIGEST_CHARACTERS),
  }
}

/** Parses the metadata that `accessMetadata` produced on any node. */
export function publishedAccess(
  metadata: Readonly<Record<string, string>>,
): PublishedAccess | undefined {
  const { access: digest, access_sha256: sha256 } = metadata
  return digest === undefined ? undefined : { digest, sha256 }
}

function sourceOf(path: string): Omit<FollowedFilesOptions<AccessList>, keyof Following> {
  return {
    what: 'the access file',
    paths: [path],
    decode: decodeYaml,
    parse: ([text = ''], [bytes]) => parseWithoutStall({ path, text, bytes }),
  }
}
