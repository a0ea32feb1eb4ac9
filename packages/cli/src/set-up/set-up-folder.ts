/**
 * The folder of `rollcall init`, in which `rollcall cert` works later.
 *
 * @module
 */

import { createPrivateKey, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, open, readFile, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { certificateBlocks, decodePem, fileAdvice, invalidArgument } from '@rollcall/protocol'
import { isSystemError, tryOr } from '@rollcall/runtime'
import { orUnwritable } from '@rollcall/runtime/user-files'
import { openOutput, type OutputFile } from '../io/output-file.ts'
import type { Authority } from '../server-module.ts'
import type { Files } from './cluster-files.ts'

export const AUTHORITY_KEY = 'ca.key'
/**
 * The files with the trusted CA certificates. Each subfolder that is copied to other machines has
 * its own copy.
 */
export const TRUSTED = ['config/ca.crt', 'agent/ca.crt', 'prometheus/ca.crt'] as const
export const NODE_CERT = 'config/tls.crt'
export const NODE_KEY = 'config/tls.key'

export class SetUpFolder {
  /** Absolute. */
  readonly path: string
  readonly #typed: string

  constructor(typed: string) {
    this.#typed = typed
    this.path = resolve(typed)
  }

  /** The path of a file as the user would type it. */
  shown(name: string): string {
    return join(this.#typed, name)
  }

  has(name: string): boolean {
    return existsSync(join(this.path, name))
  }

  /** Creates all files or none. Only this user can read them. Refuses if one exists. */
  async create(files: Files): Promise<void> {
    const taken = Object.keys(files).find((name) => this.has(name))
    if (taken !== undefined) {
      throw invalidArgument(
        `${this.shown(taken)} exists, and is not overwritten; choose an empty folder.`,
      )
    }
    const created: string[] = []
    try {
      for (const [name, text] of Object.entries(files)) {
        await orUnwritable(this.shown(name), () => createFile(join(this.path, name), text, created))
      }
    } catch (error) {
      for (const path of created) await rm(path, { recursive: true, force: true })
      throw error
    }
  }

  /**
   * Replaces each file atomically. It keeps the owner and mode, since a node may read the file in
   * place. All files are written before the first is replaced, so that a full disk does not leave a
   * new key beside an old certificate.
   */
  async replace(files: Files): Promise<void> {
    const written: OutputFile[] = []
    try {
      for (const [name, text] of Object.entries(files)) {
        const path = join(this.path, name)
        await orUnwritable(this.shown(name), () => createFolderOf(path))
        const file = await openOutput(path, { keepsAccess: true })
        written.push(file)
        await file.write(Buffer.from(text))
      }
      for (const file of written) await file.finish()
    } finally {
      for (const file of written) await file[Symbol.asyncDispose]()
    }
  }

  /** Writes the trusted CA certificates to those files of `TRUSTED` that still exist. */
  trust(certificates: readonly (X509Certificate | string)[]): Promise<void> {
    const kept = TRUSTED.filter((name) => this.has(name))
    return this.replace(Object.fromEntries(kept.map((name) => [name, certificates.join('')])))
  }

  async certificates(name: string): Promise<[X509Certificate, ...X509Certificate[]]> {
    return certificatesIn(await this.#read(name), this.shown(name))
  }

  /**
   * Returns the CA that signs new certificates. Throws if its key is missing, or matches no trusted
   * certificate.
   */
  async authority(): Promise<Authority> {
    const trusted = await this.certificates(TRUSTED[0])
    const keyName = this.shown(AUTHORITY_KEY)
    if (!this.has(AUTHORITY_KEY)) {
      throw invalidArgument(
        `${keyName} is missing; put it back, or ask your company's CA for the certificate.`,
      )
    }
    const key = parsed(createPrivateKey, await this.#read(AUTHORITY_KEY))
    const certificate = key && trusted.find((one) => one.checkPrivateKey(key))
    if (key && certificate?.subject.startsWith('CN=Rollcall authority') === true) {
      if (key.asymmetricKeyDetails?.namedCurve === 'prime256v1') return { certificate, key }
    }
    throw invalidArgument(
      `${keyName} is not the key of a CA that "rollcall init" created in ${this.shown(TRUSTED[0])}; use the files of one folder, or ask your company's CA for the certificate.`,
    )
  }

  async #read(name: string): Promise<string> {
    try {
      return decodePem(await readFile(join(this.path, name)), this.shown(name))
    } catch (error) {
      if (!isSystemError(error)) throw error
      const advice =
        error.code === 'ENOENT'
          ? 'name the folder that "rollcall init" has written'
          : fileAdvice(error.code, 'read')
      throw invalidArgument(`Cannot read ${this.shown(name)} (${error.code}); ${advice}.`)
    }
  }
}

/** Adds each file and folder that it creates to `created`, also if it then fails. */
async function createFile(path: string, text: string, created: string[]): Promise<void> {
  const folder = await createFolderOf(path)
  if (folder !== undefined) created.push(folder)
  await using file = await open(path, 'wx', 0o600)
  created.push(path)
  await file.writeFile(text)
}

/** Returns the topmost folder that it has created. */
function createFolderOf(path: string): Promise<string | undefined> {
  return mkdir(dirname(path), { recursive: true, mode: 0o700 })
}

/** Throws `invalid_argument` unless the text has certificates, and all can be read. */
export function certificatesIn(
  text: string,
  name: string,
): [X509Certificate, ...X509Certificate[]] {
  const blocks = certificateBlocks(text)
  const [first, ...others] = blocks.flatMap(
    (block) => parsed((pem) => new X509Certificate(pem), block) ?? [],
  )
  if (first && others.length + 1 === blocks.length) return [first, ...others]
  throw invalidArgument(
    `${name} contains no usable certificate in PEM format; check that it is the right file.`,
  )
}

function parsed<T>(parse: (text: string) => T, text: string): T | undefined {
  // OpenSSL's reason would not help more than the name of the file.
  return tryOr(undefined, () => parse(text))
}
