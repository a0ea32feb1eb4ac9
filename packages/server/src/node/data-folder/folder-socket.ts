/**
 * A socket in the data folder, which accepts connections as long as its server runs. Containers do
 * not see each other's processes, but they can connect to a socket on a shared volume. The system
 * closes the socket of a crashed server, and the next server replaces the file.
 *
 * Only for Linux: the address of a socket is limited to 107 bytes, so the folder is addressed by its
 * descriptor.
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { open, rm, type FileHandle } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { isSystemError } from '@rollcall/runtime'
import { claimName } from './claim-name.ts'

const NAME = 'lock.sock'
/**
 * These errors also mean that the socket is in use: its queue is full, or its server belongs to
 * another security context.
 */
const IN_USE_CODES = ['EAGAIN', 'EACCES', 'EPERM']

export class FolderSocket {
  readonly #folder: FileHandle
  readonly #server = createServer((connection) => {
    connection.destroy()
  })

  private constructor(folder: FileHandle) {
    this.#folder = folder
    this.#server.unref()
    // Ignore accept errors. If the process has no file descriptors left, another server can still
    // connect, although it is not accepted.
    this.#server.on('error', () => {})
  }

  /**
   * Returns undefined if another server has the socket. Throws a system error if the file system
   * does not support sockets.
   */
  static async claim(path: string): Promise<FolderSocket | undefined> {
    const socket = new FolderSocket(await open(path, 'r'))
    let isClaimed = false
    try {
      isClaimed = await socket.#claim()
    } finally {
      if (!isClaimed) await socket.#release()
    }
    return isClaimed ? socket : undefined
  }

  async close(): Promise<void> {
    await rm(this.#pathOf(NAME), { force: true })
    await this.#release()
  }

  async #claim(): Promise<boolean> {
    const name = this.#pathOf(NAME)
    // Check first: on a full disk no socket can be created, but the socket of a running server must
    // still be found.
    if (await accepts(name)) return false
    // The socket gets its final name only once it accepts connections. Before that, it would look
    // stale.
    const ours = this.#pathOf(`${NAME}.${randomUUID()}`)
    const listening = once(this.#server, 'listening')
    this.#server.listen(ours)
    await listening
    try {
      return await claimName({ ours, name, isHeld: accepts })
    } finally {
      await rm(ours, { force: true })
    }
  }

  async #release(): Promise<void> {
    if (this.#server.listening) {
      const closed = once(this.#server, 'close')
      this.#server.close()
      await closed
    }
    await this.#folder.close()
  }

  #pathOf(name: string): string {
    return `/proc/self/fd/${this.#folder.fd}/${name}`
  }
}

async function accepts(path: string): Promise<boolean> {
  const connection = connect(path)
  try {
    await once(connection, 'connect')
    return true
  } catch (error) {
    if (!isSystemError(error)) throw error
    return IN_USE_CODES.includes(error.code ?? '')
  } finally {
    connection.destroy()
  }
}
