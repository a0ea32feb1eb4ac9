// @ts-check
/**
 * Lets one command at a time install or build in a checkout. It runs before any library is installed.
 *
 * Each process announces itself with a file, and proceeds if no other running process has one. So a
 * killed process leaves nothing that another one has to take over.
 *
 * @module
 */
import { randomInt } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ROOT } from './run-step.mjs'

/** Tells the holder's children, such as the build during `npm ci`, that they need not wait. */
const HELD = 'SETUP_LOCK_OF_PARENT'
const RETRY_MAX_MS = 300
const READ_ONLY = ['EROFS', 'EACCES']
/** The index of `starttime` in `/proc/PID/stat`, counted from the state. */
const START_TIME = 19

/**
 * Blocks until this process has the lock, and returns the function that releases it.
 *
 * @returns {() => void}
 */
export function lockSetup(folder = join(ROOT, '.cache/setup-lock')) {
  const own = identityOf(process.pid) ?? String(process.pid)
  const file = join(folder, own)
  const inherited = process.env[HELD] ?? ''
  const isInherited = dirname(inherited) === folder && existsSync(inherited)
  for (let attempt = 0; ; attempt += 1) {
    if (!announce(file)) return () => {}
    const others = readdirSync(folder).filter((name) => name !== own)
    const holder = others.find(isRunning)
    // Outside of Linux, a later process with the same id would pass for the killed holder.
    if (holder === undefined) for (const name of others) rmSync(join(folder, name), { force: true })
    if (isInherited || holder === undefined) break
    rmSync(file, { force: true })
    if (attempt === 0)
      console.log(`setup: waiting for process ${pidOf(holder)} to finish its setup`)
    // The random pause separates two processes that have found each other's files.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, randomInt(RETRY_MAX_MS))
  }
  process.env[HELD] = file
  return () => {
    process.env[HELD] = inherited
    rmSync(file, { force: true })
  }
}

/**
 * Returns false in a read-only checkout, which can still run its existing build.
 *
 * @param {string} file
 */
function announce(file) {
  try {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, '')
    return true
  } catch (error) {
    if (READ_ONLY.includes(/** @type {NodeJS.ErrnoException} */ (error).code ?? '')) return false
    throw error
  }
}

/** @param {string} identity */
function isRunning(identity) {
  return identityOf(pidOf(identity)) === identity
}

/** @param {string} identity */
function pidOf(identity) {
  return Number(identity.split('-')[0])
}

/**
 * Returns undefined if the process has exited. On Linux, a later process with the same id has
 * another identity.
 *
 * @param {number} pid
 */
function identityOf(pid) {
  try {
    if (process.platform !== 'linux') {
      process.kill(pid, 0)
      return String(pid)
    }
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return fields[0] === 'Z' ? undefined : `${pid}-${fields[START_TIME]}`
  } catch {
    return undefined
  }
}
