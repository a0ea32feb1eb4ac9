/**
 * Checks the root token of a node at its start, and after each change of its access file.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { hashToken, RootToken } from '../../security/index.ts'
import type { AccessFile } from './access.ts'
import { isInTokenUseFile } from './token-use-file.ts'

export interface RootTokenParts {
  readonly config: { readonly token?: string | undefined }
  /** The data folder. */
  readonly folder: string
  readonly access: Pick<AccessFile, 'current' | 'onChange'> | undefined
  readonly log: Logger
}

/**
 * Returns undefined without `--token`. Rejects with `invalid_argument` if that token must not be
 * used as the root token.
 */
export async function openRootToken(parts: RootTokenParts): Promise<RootToken | undefined> {
  const { config, folder, access, log } = parts
  if (config.token === undefined) return undefined
  const wasListed = await isInTokenUseFile(hashToken(config.token), { folder, log })
  const root = new RootToken(config.token, access?.current, { wasListed })
  if (root.problem !== undefined) throw invalidArgument(root.problem, { field: 'token' })
  // Disable the root token instead of refusing the new file, because that file may also revoke
  // other tokens.
  access?.onChange((list) => {
    if (root.problem !== undefined) return
    root.check(list)
    if (root.problem !== undefined) log.error({ reason: root.problem }, 'disabled the root token')
  })
  return root
}
