// @ts-check
/**
 * What this machine offers to the scripts that find and download programs.
 *
 * @module
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, isAbsolute, join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/**
 * @typedef {object} Machine
 * @property {NodeJS.ProcessEnv} env
 * @property {string} cache The folder for downloaded and built programs.
 * @property {Readonly<Record<string, string>>} osRelease The fields of `/etc/os-release`.
 */

const OS_RELEASE = '/etc/os-release'
const ANSWERS_WITHIN_MS = 30_000

/** @type {Machine} */
export const THIS_MACHINE = {
  env: process.env,
  cache: join(ROOT, '.cache'),
  osRelease: readOsRelease(),
}

/**
 * Returns the files with this name in the folders of the PATH. Like a node, it ignores relative
 * folders.
 *
 * @param {string} name
 * @param {Machine} machine
 */
export function onPath(name, { env }) {
  const folders = (env['PATH'] ?? '').split(delimiter).filter((folder) => isAbsolute(folder))
  return folders.map((folder) => join(folder, name)).filter((file) => existsSync(file))
}

/**
 * Returns what a program prints for `--version`, or undefined if the program is missing or fails.
 *
 * @param {string} path
 */
export function versionOutput(path) {
  if (!existsSync(path)) return undefined
  const { status, stdout } = spawnSync(path, ['--version'], {
    encoding: 'utf8',
    // etcd would take a variable such as ETCD_VERSION for an option.
    env: { PATH: process.env['PATH'], HOME: process.env['HOME'] },
    timeout: ANSWERS_WITHIN_MS,
  })
  return status === 0 ? stdout : undefined
}

function readOsRelease() {
  const text = existsSync(OS_RELEASE) ? readFileSync(OS_RELEASE, 'utf8') : ''
  const pairs = text.matchAll(/^(\w+)="?([^"\n]*)"?$/gm)
  return Object.fromEntries([...pairs].map(([, key = '', value = '']) => [key, value]))
}
