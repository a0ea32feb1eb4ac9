/**
 * The folder for data that must survive a restart, and the locks that prevent two servers from
 * using it at once.
 *
 * - A socket, which also works between containers (`folder-socket.ts`).
 * - A file with the process id of its holder, and its start time because process ids are reused.
 *   The file also works on file systems without sockets, and with servers of the first release. It
 *   does not work between containers.
 *
 * A killed server leaves both behind, and the next server takes them over.
 *
 * Systems other than Linux do not report the start time, so any process with a reused id would
 * count as the holder. On those systems, an exclusively opened file is the lock (`claim-name.ts`).
 *
 * @module
 */

import { randomUUID } from 'node:crypto'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { RegistryError } from '@rollcall/protocol/errors'
import { isSystemError, unlessMissing, unlessRefused, type Logger } from '@rollcall/runtime'
import { isRunning, ownIdentity, type ProcessIdentity } from '@rollcall/runtime/system'
import { readOnlyAdvice } from '@rollcall/runtime/user-files'
import { claimName, HAS_EXCLUSIVE_FILES, openExclusively } from './claim-name.ts'
import { FolderSocket } from './folder-socket.ts'

const LOCK = 'lock'
const OPEN_LOCK = 'lock.open'
/** The errors for a full disk and for an exhausted user quota. */
const FULL_CODES = ['ENOSPC', 'EDQUOT']

/** A lock that the system releases when the process exits. */
type SystemLock = Pick<FolderSocket, 'close'>

/** A folder that only this process uses until it is closed. */
export class DataFolder implements AsyncDisposable {
  readonly path: string
  readonly #lock: string
  /**
   * The content of this server's lock file. Undefined if there is none, for example because there
   * was no space for it.
   */
  readonly #text: string | undefined
  #systemLock: SystemLock | undefined

  private constructor(path: string, text: string | undefined, systemLock: SystemLock | undefined) {
    this.path = path
    this.#lock = join(path, LOCK)
    this.#text = text
    this.#systemLock = systemLock
  }

  /**
   * Creates the folder if it is missing, with access for this user only, and locks it. Throws
   * `unavailable` when another server uses the folder, or when it is not usable.
   */
  static async open(path: string, log: Logger): Promise<DataFolder> {
    const folder = resolve(path)
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 })
      if (HAS_EXCLUSIVE_FILES) return new DataFolder(folder, undefined, await claimFile(folder))
      const socket = await claimSocket(folder, log)
      try {
        // On a full disk, the socket suffices: no other server can write a lock file either.
        const codes = socket ? FULL_CODES : []
        return new DataFolder(folder, await unlessRefused(lock(folder), codes), socket)
      } catch (error) {
        await socket?.close()
        throw error
      }
    } catch (error) {
      if (!isSystemError(error)) throw error
      const problem = `The data folder "${folder}" cannot be used (${error.message}); make it writable, or choose another with --data.`
      const message = `${problem} ${readOnlyAdvice(error) ?? ''}`.trimEnd()
      throw new RegistryError('unavailable', message, { details: { folder }, cause: error })
    }
  }

  /** Releases the folder, but keeps a lock file that another server has taken over. Idempotent. */
  async close(): Promise<void> {
    const systemLock = this.#systemLock
    this.#systemLock = undefined
    const text = await unlessMissing(readFile(this.#lock, 'utf8'))
    if (text === this.#text) await rm(this.#lock, { force: true })
    await systemLock?.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}

async function claimFile(folder: string): Promise<SystemLock> {
  const file = await openExclusively(join(folder, OPEN_LOCK))
  if (!file) throw await inUse(folder)
  return file
}

/** Returns undefined if the system has no suitable sockets. */
async function claimSocket(folder: string, log: Logger): Promise<FolderSocket | undefined> {
  if (process.platform !== 'linux') return undefined
  let socket: FolderSocket | undefined
  try {
    socket = await FolderSocket.claim(folder)
  } catch (error) {
    if (!isSystemError(error)) throw error
    const reason = error.message
    log.warn({ folder, reason }, 'could not lock the data folder for other containers')
    return undefined
  }
  if (!socket) throw await inUse(folder)
  return socket
}

/** Creates the lock file, and returns its content. */
async function lock(folder: string): Promise<string> {
  const text = `${JSON.stringify(ownIdentity())}\n`
  const name = join(folder, LOCK)
  // Use a random suffix, because processes in different containers may have the same process id.
  const ours = `${name}.${randomUUID()}`
  const isHeld = async (path: string) => (await runningHolder(path)) !== undefined
  if (await isHeld(name)) throw await inUse(folder)
  try {
    await writeFile(ours, text, { mode: 0o600, flush: true })
    if (!(await claimName({ ours, name, isHeld }))) throw await inUse(folder)
    return text
  } finally {
    await rm(ours, { force: true })
  }
}

async function inUse(folder: string): Promise<RegistryError> {
  const pid = (await runningHolder(join(folder, LOCK)))?.pid
  const unknown = HAS_EXCLUSIVE_FILES ? '' : ' (perhaps in another container)'
  const where = pid === undefined ? unknown : ` (process ${pid})`
  const message = `Another server${where} uses the data folder "${folder}"; stop it, or choose another folder with --data.`
  const details = { folder, ...(pid !== undefined && { pid }) }
  return new RegistryError('unavailable', message, { details })
}

/**
 * Returns the process that holds a lock file, or undefined if the holder has exited or runs in
 * another container.
 */
async function runningHolder(path: string): Promise<ProcessIdentity | undefined> {
  const holder = holderOf((await unlessMissing(readFile(path, 'utf8'))) ?? '')
  return holder && isRunning(holder) ? holder : undefined
}

/** Returns undefined for an empty or torn lock, which a power failure can leave behind. */
function holderOf(text: string): ProcessIdentity | undefined {
  const [, pid, startedAt] =
    /^\{"pid":(\d{1,10}),"startedAt":(?:"(\d+)"|null)\}\n$/.exec(text) ?? []
  return pid === undefined ? undefined : { pid: Number(pid), startedAt: startedAt ?? null }
}
