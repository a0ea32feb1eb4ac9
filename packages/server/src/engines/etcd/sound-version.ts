/**
 * The oldest etcd without known faults. `doctor` imports this on every node, so it must not import the
 * client of etcd.
 *
 * @module
 */

/**
 * In etcd releases before this version, progress notifications can overtake events, and a stalled
 * leader can expire leases early.
 */
export const SOUND_VERSION = '3.5.8'

export function isSoundVersion(version: string): boolean {
  return version.localeCompare(SOUND_VERSION, 'en', { numeric: true }) >= 0
}
