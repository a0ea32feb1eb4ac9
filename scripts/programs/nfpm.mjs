// @ts-check
/**
 * The version of nFPM, which writes the deb and the rpm, and where it is kept.
 *
 * @module
 */
import { join } from 'node:path'
import { THIS_MACHINE } from './machine.mjs'

const VERSION = 'v2.47.0'
export const NFPM_PACKAGE = `github.com/goreleaser/nfpm/v2/cmd/nfpm@${VERSION}`

/** Returns the path at which the setup stores the program. */
export function nfpmPath({ cache } = THIS_MACHINE) {
  return join(cache, 'go', `nfpm@${VERSION}`, 'nfpm')
}
