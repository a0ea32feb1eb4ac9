/**
 * The example of a route as a command.
 *
 * @module
 */

import type { ListedRoute, Media } from '@rollcall/protocol/api'

export function curlOf({ method, path, example = {}, body: schema, answers }: ListedRoute): string {
  const { query, body } = example
  const filled = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => example.path?.[name] ?? '')
  const url = `http://127.0.0.1:7070${filled}`
  const words = ['curl', ...(method === 'GET' ? [] : ['-X', method])]
  if (
    Object.keys((answers[200] as Partial<Media> | null)?.content ?? {})[0] === 'text/event-stream'
  )
    words.push('-N')
  // The shell expands variables between double quotes.
  const quote = `${url}${query}`.includes('$') ? '"' : "'"
  words.push(query === undefined ? url : `${quote}${url}?${query}${quote}`)
  if (typeof body === 'string' && schema && 'content' in schema) {
    const [type] = Object.keys(schema.content)
    words.push(`-H 'Content-Type: ${type}' --data-binary '${body}'`)
  } else if (body !== undefined) {
    const json = JSON.stringify(body).replaceAll(/"(\$[A-Z]+)"/g, "'$1'")
    words.push(`-H 'Content-Type: application/json' -d '${json}'`)
  }
  return words.join(' ')
}
