/**
 * The access file of a node, and the rules for requests that follow from its configuration.
 *
 * @module
 */

import { hostname } from 'node:os'
import type { Config } from '../config/index.ts'
import type { AppOptions } from '../fronts/app.ts'
import {
  createAuthorize,
  createBrowserRule,
  parseAccessFile,
  type AccessList,
} from '../security/index.ts'
import { FollowedFiles, readFiles, type FollowedFilesOptions } from './followed-files.ts'

export type AccessFile = FollowedFiles<AccessList>

type Following = Pick<FollowedFilesOptions<AccessList>, 'clock' | 'log'>

/** Reads an access file once. Rejects with `invalid_argument`. */
export function readAccessFile(path: string): Promise<AccessList> {
  return readFiles(sourceOf(path))
}

/** Undefined without `--access`. Rejects with `invalid_argument`. */
export async function openAccessFile(
  { access }: Config,
  { clock, log }: Following,
): Promise<AccessFile | undefined> {
  return access === undefined ? undefined : FollowedFiles.open({ ...sourceOf(access), clock, log })
}

export function admissionOf(
  config: Config,
  file: AccessFile | undefined,
): Pick<AppOptions, 'admitBrowser' | 'authorize' | 'accessFile'> {
  const { http, advertise, origins, token, trustedProxies } = config
  return {
    admitBrowser: createBrowserRule({
      hosts: [http.host, hostname(), ...(advertise === undefined ? [] : [advertise])],
      origins,
      // With a file, a page could use the network or the certificate of its visitor.
      hasToken: token !== undefined && !file,
    }),
    authorize: createAuthorize(token, { file, trustedProxies }),
    accessFile: file,
  }
}

function sourceOf(path: string): Omit<FollowedFilesOptions<AccessList>, keyof Following> {
  return {
    what: 'the access file',
    paths: [path],
    parse: ([text = '']) => parseAccessFile(path, text),
  }
}
