/**
 * Whether the value of a key is broken JSON or YAML.
 *
 * @module
 */

import { isMap, parseAllDocuments } from 'yaml'

export interface Edited {
  readonly key: string
  readonly before: string
  readonly after: string
}

/** Returns a sentence about the first error. The name of the key gives the format, or else its values. */
export function syntaxWarning(edited: Edited): string | undefined {
  const format = formatOf(edited)
  if (format === undefined) return undefined
  const error = format === 'JSON' ? jsonError(edited.after) : yamlError(edited.after)
  return error && `This is not valid ${format}: ${error}`
}

function formatOf({ key, before, after }: Edited): 'JSON' | 'YAML' | undefined {
  if (/\.json$/i.test(key)) return 'JSON'
  if (/\.ya?ml$/i.test(key)) return 'YAML'
  // Properties with colons look like YAML.
  if (/\.properties$/i.test(key)) return undefined
  if (/^\s*[[{]/.test(before) && jsonError(before) === undefined) return 'JSON'
  if (/^\s*(\[\s*)?\{\s*"/.test(after)) return 'JSON'
  // One line with a colon may be a sentence.
  const [first] = parseAllDocuments(before)
  const isYaml = first?.errors.length === 0 && isMap(first.contents) && /\n\s*\S/.test(before)
  return isYaml ? 'YAML' : undefined
}

function jsonError(text: string): string | undefined {
  try {
    JSON.parse(text)
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

function yamlError(text: string): string | undefined {
  const [error] = parseAllDocuments(text).flatMap(({ errors }) => errors)
  // The other lines quote the text.
  return error?.message.replace(/:?\n.*/s, '')
}
