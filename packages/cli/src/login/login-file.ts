/**
 * The file that stores this user's logins. Each login lists the servers that it was made for, and
 * its token is never sent to another server.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { lstat, mkdir, rm, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isLogin, type Login } from '@rollcall/client/sign-in'
import {
  isSystemError,
  pause,
  systemClock,
  tryJson,
  unlessMissing,
  type Environment,
} from '@rollcall/runtime'
import { orUnwritable } from '@rollcall/runtime/user-files'
import { openOutput } from '../io/output-file.ts'

export interface StoredLogin extends Login {
  readonly servers: readonly string[]
}

/**
 * A lock older than this was left by a killed process. It is longer than the two requests of a
 * renewal take.
 */
const LOCK_MAX_MS = 20_000
const LOCK_POLL_MS = 25

export class LoginFile {
  readonly path: string

  private constructor(path: string) {
    this.path = path
  }

  /** Returns the user's login file, or undefined if the user has no home folder. */
  static of({ XDG_CONFIG_HOME, APPDATA, HOME }: Environment): LoginFile | undefined {
    const folder = [XDG_CONFIG_HOME, APPDATA, HOME && join(HOME, '.config')].find(Boolean)
    return folder ? new LoginFile(join(folder, 'rollcall', 'logins.json')) : undefined
  }

  /** Returns the login that was made for all of these servers. */
  find(servers: readonly string[]): StoredLogin | undefined {
    return this.#read().find((login) => servers.every((url) => has(login, url)))
  }

  /** Replaces the logins for any of these servers, and returns them. Call it inside `locked`. */
  async replace(servers: readonly string[], next?: Login): Promise<StoredLogin[]> {
    const all = this.#read()
    const replaced = all.filter((login) => servers.some((url) => has(login, url)))
    const logins = all.filter((login) => !replaced.includes(login))
    if (next) logins.push({ ...next, servers })
    // Removing a link would leave the tokens in the file behind it.
    const isLink = (await unlessMissing(lstat(this.path)))?.isSymbolicLink() === true
    if (logins.length === 0 && !isLink) await rm(this.path, { force: true })
    else {
      await using file = await openOutput(this.path)
      await file.write(Buffer.from(`${JSON.stringify(logins, undefined, 2)}\n`))
      await file.finish()
    }
    return replaced
  }

  /**
   * Runs `work` while holding a lock against other commands. An issuer may revoke a login whose
   * refresh token is used twice.
   */
  async locked<T>(work: () => Promise<T>): Promise<T> {
    const lock = `${this.path}.lock`
    await orUnwritable(this.path, async () => {
      await mkdir(dirname(lock), { recursive: true, mode: 0o700 })
      while (!(await tryLock(lock))) await pause(systemClock, LOCK_POLL_MS)
    })
    try {
      return await work()
    } finally {
      await rm(lock, { force: true })
    }
  }

  /** A damaged or unreadable file has no logins: it must not stop a command that needs none. */
  #read(): StoredLogin[] {
    try {
      const all = tryJson(readFileSync(this.path, 'utf8'))
      return Array.isArray(all) ? all.filter(isStored) : []
    } catch (error) {
      if (isSystemError(error)) return []
      throw error
    }
  }
}

function isStored(value: unknown): value is StoredLogin {
  return isLogin(value) && 'servers' in value && Array.isArray(value.servers)
}

function has({ servers }: StoredLogin, url: string): boolean {
  return servers.map(plainUrl).includes(plainUrl(url))
}

function plainUrl(url: string): string {
  return (URL.canParse(url) ? new URL(url).href : url).replace(/\/+$/, '')
}

async function tryLock(path: string): Promise<boolean> {
  try {
    await writeFile(path, '', { flag: 'wx', mode: 0o600 })
    return true
  } catch (error) {
    if (!isSystemError(error) || error.code !== 'EEXIST') throw error
  }
  const held = await unlessMissing(stat(path))
  if (held && Math.abs(systemClock.wallMs() - held.mtimeMs) > LOCK_MAX_MS)
    await rm(path, { force: true })
  return false
}
