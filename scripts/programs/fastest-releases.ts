/**
 * The releases that were faster than the last one. A row is compared with both, so that small losses in
 * several releases cannot add up unnoticed.
 *
 * @module
 */

import type { Release } from './releases.ts'

export interface FastestRelease {
  readonly release: Release
  /** The factor by which later releases were made slower on purpose. Default: 1. */
  readonly acceptedLoss?: number
}

/** Later releases record who reads a service, and who has registered an instance. */
const BEFORE_CONSUMERS: FastestRelease = { release: '0.3.0', acceptedLoss: 1.2 }

/** By the name of a scenario. In all others, no release is faster than the last. */
export const FASTEST: Readonly<Record<string, FastestRelease>> = {
  native: BEFORE_CONSUMERS,
  eureka: BEFORE_CONSUMERS,
  'large-service': { release: '0.4.0' },
  'large-list': { release: '0.4.0' },
  // Later releases use `node:http2` in place of their own implementation of HTTP/2.
  'storm-nacos': { release: '0.4.0', acceptedLoss: 1.7 },
  grpc: { release: '0.4.0', acceptedLoss: 3.4 },
}
