// @ts-check
/**
 * Checks whether `node_modules` matches `package-lock.json`.
 *
 * Setup writes a stamp with the lock file's hash and the platform after an install. npm removes
 * it with the folder, so an incomplete install has no stamp. Without a matching stamp, npm's own
 * list of installed packages is compared with the lock file, which avoids a second install after a
 * manual `npm ci` or `npm install`, for example in an image without network.
 *
 * @module
 */
import { createHash } from 'node:crypto'

/** npm's list of installed packages. */
export const INSTALLED_NOTE = 'node_modules/.package-lock.json'

/** The path of the stamp. */
export const STAMP = 'node_modules/.rollcall-setup'

/**
 * @typedef {object} LockedPackage
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {boolean} [optional]
 *
 * @typedef {object} LockFile
 * @property {Readonly<Record<string, LockedPackage>>} [packages]
 */

/**
 * Returns the text of the stamp for this lock file and this platform.
 *
 * @param {string} lockText
 * @param {Readonly<{ platform: string, arch: string }>} node
 */
export function stampFor(lockText, node) {
  const lock = createHash('sha256').update(lockText).digest('hex')
  return `${JSON.stringify({ lock, platform: `${node.platform}-${node.arch}` })}\n`
}

/**
 * Returns whether both stamps are from the same platform. The native packages use Node-API, so they
 * work with each version of Node, but only on their own platform.
 *
 * @param {string} left
 * @param {string} right
 */
export function isSamePlatform(left, right) {
  return platformOf(left) !== undefined && platformOf(left) === platformOf(right)
}

/**
 * Returns whether the installed packages are exactly those of the lock file. Optional packages may
 * be missing, since they are builds for other platforms.
 *
 * @param {LockFile} lock
 * @param {LockFile} installed
 */
export function isInstalledFrom(lock, installed) {
  const wanted = lock.packages ?? {}
  const present = installed.packages ?? {}
  const complete = Object.entries(wanted).every(([path, { version, integrity, optional }]) => {
    if (path === '') return true // the project itself
    const found = present[path]
    if (found === undefined) return optional === true
    return found.version === version && found.integrity === integrity
  })
  return complete && Object.keys(present).every((path) => path in wanted)
}

/**
 * @param {string} stamp
 * @returns {string | undefined}
 */
function platformOf(stamp) {
  try {
    const { platform } = /** @type {{ platform?: string }} */ (JSON.parse(stamp))
    return platform
  } catch {
    return undefined // incomplete, so it counts as missing
  }
}
