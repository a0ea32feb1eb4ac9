/**
 * Suggests what a user may have meant by an unknown service or instance.
 *
 * @module
 */

import { isRegistryError, RegistryError, type SimilarName } from '@rollcall/protocol'
import type { Connection } from '../../client-options.ts'
import { ifAnswered } from '../../errors.ts'

interface Asked {
  readonly service: string
  readonly id?: string
}

interface Suggestion {
  readonly sentence: string
  readonly similar: readonly SimilarName[]
}

/** Returns undefined if no name is similar, or if the node refuses the question. */
export async function suggestionFor(
  { client }: Connection,
  asked: Asked,
): Promise<Suggestion | undefined> {
  const explained = await ifAnswered(client.explain(asked))
  const similar = explained?.similar ?? []
  if (similar[0] === undefined) return undefined
  const { env, service, zone = '', id } = similar[0]
  const sentence =
    id === undefined
      ? `There is a service "${service}" in env "${env}".`
      : `There is an instance "${id}" in env "${env}", zone "${zone}".`
  return { sentence, similar }
}

/**
 * Returns an error handler that adds a suggestion to `service_not_found` and `instance_not_found`
 * errors.
 */
export function withSuggestion(
  connection: Connection,
  asked: Asked,
): (error: unknown) => Promise<never> {
  return async (error) => {
    if (!isRegistryError(error) || !/^(?:service|instance)_not_found$/.test(error.code)) throw error
    const found = await suggestionFor(connection, asked)
    if (!found) throw error
    const details = { ...error.details, similar: found.similar }
    throw new RegistryError(error.code, `${error.message} ${found.sentence}`, { details })
  }
}
