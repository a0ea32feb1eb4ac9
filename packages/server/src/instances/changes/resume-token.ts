/**
 * Resume tokens: the position of a watcher in the changes of a node. Opaque to clients.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { Origin } from '../record/stamp.ts'

/** Creates a token for `revision` of one process of one node. */
export function formatToken({ node, inc }: Origin, revision: number): string {
  return `${inc.toString(36)}.${revision.toString(36)}.${node}`
}

export interface ResumePoint {
  readonly origin: Origin
  readonly revision: number
}

const TOKEN = /^([0-9a-z]{1,11})\.([0-9a-z]{1,11})\.(\S{1,128})$/

/** Reads a token of any node. Throws `invalid_argument` for any other text. */
export function parseToken(text: string): ResumePoint {
  const [, inc = '', revision = '', node = ''] = TOKEN.exec(text) ?? []
  if (node === '') {
    throw invalidArgument('The resume token is not valid; omit it to start over.')
  }
  return {
    origin: { node, inc: Number.parseInt(inc, 36) },
    revision: Number.parseInt(revision, 36),
  }
}
