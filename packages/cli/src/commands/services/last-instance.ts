/**
 * Names who is affected when a command has left a service without an instance that is up.
 *
 * @module
 */

import { consumersText, withShownNames } from '@rollcall/protocol'
import type { Connection } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { isRegistryError } from '../../errors.ts'

/** The command has succeeded, so a node that cannot answer this causes no error. */
export async function warnIfLast(
  { client }: Connection,
  service: string,
  { warn }: Pick<CommandContext, 'warn'>,
): Promise<void> {
  try {
    const [first] = (await client.services({ prefix: service, limit: 1 })).services
    if (first?.service === service && first.upCount > 0) return
    const answer = await client.consumers(service, { limit: 1 })
    const { total, readAllTotal } = answer
    if (total + readAllTotal === 0) return
    const sentences = [
      `${service} has no instance up now.`,
      total > 0 ? `This affects ${consumersText(answer)}.` : [],
      readAllTotal > 0 ? `It may affect callers that fetch all services (${readAllTotal}).` : [],
      `"rollcall consumers ${service}" lists them.`,
    ]
    warn(withShownNames(sentences.flat().join(' ')))
  } catch (error) {
    if (!isRegistryError(error)) throw error
  }
}
