/**
 * The versions of etcd that an operator installs.
 *
 * @module
 */

import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'

const DEBIAN = { '3.4': 'bookworm', '3.5': 'trixie' } as const

export type EtcdVersion = keyof typeof DEBIAN

/** Returns the path at which `npm run etcd` stores a version. */
export function etcdOf(version: EtcdVersion): string {
  return join(ROOT, '.cache/debian/etcd', DEBIAN[version], 'usr/bin/etcd')
}
