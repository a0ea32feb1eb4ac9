/**
 * The folder with the Unix sockets of a node: those of its member, its tunnel and its relays.
 *
 * It is below the system's temporary folder, because systems limit the path of a socket to about
 * 100 bytes. Only the user of the node can open it, so the sockets need no other protection. Its
 * path is stored in the data folder, so that the next start can remove what a killed node has left.
 *
 * @module
 */

import { once } from 'node:events'
import { mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { isDiskFull, RegistryError } from '@rollcall/protocol'
import { isSystemError, type Actor, type Clock } from '@rollcall/runtime'

const FILE = 'sockets'
const PATTERN = /^\/.*\/rollcall-\w{6}$/
const PATH_MAX_BYTES = 100
const TUNNEL = 'tunnel.sock'
/** The longest socket name, which has the form of a member's stable name. */
const LONGEST_NAME = '0123456789abcdef:1'
const TOUCH_EVERY_MS = 3_600_000

export class SocketFolder implements Actor, AsyncDisposable {
  readonly path: string
  readonly #clock: Clock

  private constructor(path: string, clock: Clock) {
    this.path = path
    this.#clock = clock
  }

  /** Rejects with `unavailable` if the temporary folder is not writable. */
  static async open(data: string, clock: Clock): Promise<SocketFolder> {
    const file = join(data, FILE)
    await removeOld(file)
    const path = await create()
    await writeFile(file, path).catch((error: unknown) => {
      // The file only serves the cleanup, so a node on a full disk starts without it.
      if (!isSystemError(error) || !isDiskFull(error.code)) throw error
    })
    return new SocketFolder(path, clock)
  }

  /**
   * Touches the folder and its sockets every hour, because many systems delete temporary files that
   * have not changed for days.
   */
  async run(signal: AbortSignal): Promise<void> {
    while (await this.#clock.sleep(TOUCH_EVERY_MS, signal)) {
      const now = this.#clock.wallMs() / 1_000
      const names = await readdir(this.path).catch(() => [])
      for (const name of ['', ...names])
        await utimes(join(this.path, name), now, now).catch(() => {})
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.path, { recursive: true, force: true })
  }
}

async function create(): Promise<string> {
  const inTemporary = join(tmpdir(), 'rollcall-')
  const isShort = Buffer.byteLength(join(`${inTemporary}XXXXXX`, LONGEST_NAME)) <= PATH_MAX_BYTES
  const prefix = isShort ? inTemporary : '/tmp/rollcall-'
  try {
    return await mkdtemp(prefix)
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw new RegistryError(
      'unavailable',
      `The folder ${dirname(prefix)} is not writable (${error.code}), but this node needs sockets there; set TMPDIR to another folder with a short path.`,
      { details: { reason: 'no_socket' } },
    )
  }
}

async function removeOld(file: string): Promise<void> {
  const path = await readFile(file, 'utf8').catch(() => '')
  // Keep a folder that is in use: the data folder may be a copy of a running node's folder.
  if (!PATTERN.test(path) || (await isServed(path))) return
  await rm(path, { recursive: true, force: true }).catch(() => {})
}

async function isServed(path: string): Promise<boolean> {
  const connection = connect(join(path, TUNNEL))
  try {
    await once(connection, 'connect')
    return true
  } catch {
    return false
  } finally {
    connection.destroy()
  }
}
