// @ts-check
/**
 * Finds the etcd programs that tests run.
 *
 * Most tests run *the etcd under test*, which may have any supported version. Only long tests whose
 * subject is a certain version ask for a release by its name.
 *
 * @module
 */
import { join, resolve } from 'node:path'
import { THIS_MACHINE, onPath, versionOutput } from './machine.mjs'

/** Each release comes from a suite of Debian, or is built from a version of etcd's Go module. */
export const ETCD_SOURCES = /** @type {const} */ ({
  3.4: { suite: 'bookworm' },
  3.5: { suite: 'trixie' },
  // It repairs the member list that Debian's 3.5.16 leaves, before an upgrade to 3.6.
  '3.5.37': { moduleVersion: 'v3.5.37' },
  3.6: { moduleVersion: 'v3.6.18' },
  3.7: { moduleVersion: 'v3.7.5' },
})

/** The minor releases that Rollcall supports. */
export const ETCD_RELEASES = /** @type {const} */ (['3.4', '3.5', '3.6', '3.7'])

/**
 * @typedef {`${keyof typeof ETCD_SOURCES}`} EtcdRelease
 *
 * @typedef {object} Etcd
 * @property {string} path An absolute path.
 * @property {string} version For example `3.5.16`.
 */

/**
 * Returns the etcd that `ROLLCALL_ETCD_BIN` names. Without this variable, it searches the PATH and
 * then the downloads from Debian. A node searches in the same order, so it runs the same program.
 *
 * @returns {Etcd | undefined}
 */
export function findEtcdUnderTest(machine = THIS_MACHINE) {
  const named = machine.env['ROLLCALL_ETCD_BIN']
  if (named) return etcdAt(resolve(named))
  const paths = [...onPath('etcd', machine), etcdPath('3.5', machine), etcdPath('3.4', machine)]
  /** @type {Etcd | undefined} */
  let untested
  for (const path of paths) {
    const etcd = etcdAt(path)
    if (ETCD_RELEASES.some((release) => etcd?.version.startsWith(`${release}.`))) return etcd
    untested ??= etcd
  }
  return untested
}

/**
 * Returns this release, or by default the etcd under test. Throws with advice if it is missing.
 *
 * @param {EtcdRelease} [release]
 * @returns {Etcd}
 */
export function etcdProgram(release) {
  const etcd = release === undefined ? findEtcdUnderTest() : etcdAt(etcdPath(release))
  if (etcd) return etcd
  const name = release === undefined ? 'etcd' : `etcd-${release}`
  throw new Error(`${name} is missing; run "node scripts/setup.mjs ${name}" first.`)
}

/**
 * Returns the path at which the setup stores a release.
 *
 * @param {EtcdRelease} release
 */
export function etcdPath(release, { cache } = THIS_MACHINE) {
  const source = ETCD_SOURCES[release]
  return 'suite' in source
    ? join(cache, 'debian/etcd', source.suite, 'usr/bin/etcd')
    : join(cache, 'go', `etcd@${source.moduleVersion}`, 'etcd')
}

/**
 * Returns undefined unless the file is an etcd that runs and is not too old.
 *
 * @param {string} path
 * @returns {Etcd | undefined}
 */
export function etcdAt(path) {
  const version = /^etcd Version: (\d+\.\d+\.\d+)/m.exec(versionOutput(path) ?? '')?.[1]
  if (version === undefined) return undefined
  const etcd = { path, version }
  return isAtLeast(etcd, ETCD_RELEASES[0]) ? etcd : undefined
}

/**
 * @param {Etcd} etcd
 * @param {string} version Such as `3.6` or `3.5.8`.
 */
export function isAtLeast(etcd, version) {
  return etcd.version.localeCompare(version, 'en', { numeric: true }) >= 0
}
