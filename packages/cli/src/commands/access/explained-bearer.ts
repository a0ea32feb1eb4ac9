/**
 * The callers of `rollcall access explain` that are no principals: a token of an issuer, or its claims.
 *
 * @module
 */

import { readFile } from 'node:fs/promises'
import { invalidArgument } from '@rollcall/protocol'
import { isSystemError, tryJson } from '@rollcall/runtime'
import { isRegistryError } from '../../errors.ts'
import type { AccessFile, Bearer, ServerModule } from '../../server-module.ts'

export interface ReadFile {
  readonly path: string
  readonly file: AccessFile
}

/** Returns undefined for the name of a principal, which starts with neither `@` nor `{`. */
export async function bearerIn(
  who: string,
  { path, file }: ReadFile,
  server: ServerModule,
): Promise<Bearer | { readonly refusal: string } | undefined> {
  if (who.startsWith('@')) {
    const token = await tokenIn(who.slice(1))
    return await server.bearerOfToken(path, file, token).catch((error: unknown) => {
      if (isRegistryError(error) && error.code === 'unauthenticated')
        return { refusal: error.message }
      throw error
    })
  }
  if (!who.startsWith('{')) return undefined
  const { issuer: name, ...claims } = (tryJson(who) ?? {}) as Record<string, unknown>
  const issuer = file.issuers.find((one) => one.name === name)
  if (issuer) return server.bearerOf(file, issuer.name, { sub: '(any)', ...claims })
  const names = file.issuers.map((one) => one.name).join(', ') || 'none'
  throw invalidArgument(
    `Write the claims as JSON, with "issuer" set to an issuer of the access file, which has ${names}.`,
  )
}

export function bearerSentence({ subject: { id, user }, principals }: Bearer): string {
  const who = `The subject "${id}"${user === undefined ? '' : ` (${user})`}`
  if (principals.length === 0) return `${who} matches no principal, so a node refuses it.`
  const names = principals.map((name) => `"${name}"`).join(', ')
  return `${who} has the rights of ${names}.`
}

async function tokenIn(path: string): Promise<string> {
  try {
    return (await readFile(path, 'utf8')).trim()
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw invalidArgument(`Cannot read the token in ${path} (${error.code}); check its path.`)
  }
}
