// @ts-check
/**
 * Finds the browser for the tests of the dashboard.
 *
 * @module
 */
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { THIS_MACHINE, onPath, versionOutput } from './machine.mjs'

const COMMANDS = [
  'chromium-headless-shell',
  'chrome-headless-shell',
  'google-chrome',
  'google-chrome-stable',
  'chromium',
  'chromium-browser',
  'chrome',
]

/**
 * Returns the path of the browser that `CHROMIUM` names. Without this variable, it searches the PATH
 * and then the download from Debian.
 *
 * @returns {string | undefined}
 */
export function findChromium(machine = THIS_MACHINE) {
  const named = machine.env['CHROMIUM']
  if (named) return existsSync(named) ? resolve(named) : undefined
  const commands = COMMANDS.flatMap((name) => onPath(name, machine))
  // Ubuntu's `chromium-browser` may be only a script that asks for the installation of a snap.
  const installed = commands.find((path) => versionOutput(path) !== undefined)
  const downloaded = downloadedChromium(machine)
  return installed ?? (existsSync(downloaded) ? downloaded : undefined)
}

/** Returns the path at which the setup stores the command of the browser. */
export function downloadedChromium({ cache } = THIS_MACHINE) {
  return join(cache, 'debian/chromium-headless-shell/chromium')
}
