/**
 * Writes the routes of `docs/reference/http.md` from their declarations. The text around them is
 * written by hand.
 *
 * @module
 */

import { fieldsOf } from '@rollcall/protocol'
import { ROUTES, type ListedRoute, type Media } from '@rollcall/protocol/api'
import { curlOf } from './curl.ts'
import { describedFields, outlineOf, type Described } from './fields.ts'

const GENERATED = /(?<=<!-- routes: (\w+) -->\n)[^]*?(?=<!-- end of routes -->)/g

/** Returns the page with the current routes between its markers. */
export function renderHttpReference(page: string): string {
  // An object with a title is explained at its first use on the page.
  const titles = new Set<string>()
  return page.replaceAll(GENERATED, (_, name: string) => {
    // A field is explained at its first use in a section.
    const explained = new Set<string>()
    const routes = [...ROUTES.values()].filter(({ section }) => section === name)
    return `\n${routes.map((route) => renderRoute(route, explained, titles)).join('')}`
  })
}

function renderRoute(route: ListedRoute, explained: Set<string>, titles: Set<string>): string {
  const { method, path, summary, description, query = {}, body, example = {} } = route
  const parameters = (query['type'] === 'object' ? query : { properties: query }) as Described
  const names = Object.keys(fieldsOf(parameters))
  const request = [
    names.length > 0 && `Query: ${codes(names)}.`,
    body && `Body: ${contentOf(body)}.`,
    route.isKeyed && 'Send an `Idempotency-Key` to repeat it safely.',
  ]
  const answers = Object.entries(route.answers).map(([status, content]) =>
    content ? `${status} ${contentOf(content)}` : status,
  )
  const errors = route.errors?.map((code) => `[\`${code}\`](errors.md#${code})`).join(', ')
  const schemas = [parameters, body, ...Object.values(route.answers)] as (Described | null)[]
  const rows = schemas
    .flatMap((schema, at) => (schema ? describedFields(schema, { withForms: at < 2, titles }) : []))
    .filter((row) => !explained.has(row) && explained.add(row))
  const paragraphs = [
    `### \`${method} ${path}\``,
    `${summary}. ${rightOf(route)}`,
    description,
    request.filter(Boolean).join(' '),
    `Answers ${answers.join(', or ')}.${errors ? ` Errors: ${errors}.` : ''}`,
    rows.length > 0 && ['| field | meaning |', '| --- | --- |', ...rows].join('\n'),
    `\`\`\`sh\n${curlOf(route)}\n\`\`\``,
    ...Object.entries(example.gives ?? {}).map(
      ([name, field]) => `In the next examples, \`$${name}\` is the \`${field}\` in this answer.`,
    ),
  ]
  return `${paragraphs.filter(Boolean).join('\n\n')}\n\n`
}

function rightOf({ needs, orIn = [] }: ListedRoute): string {
  if (needs === 'nothing') return 'Needs no right.'
  const [level, ...areas] = needs.split(' ')
  return `Needs \`${level}\` in ${codes([...areas, ...orIn], ' or ')}.`
}

function contentOf(content: object): string {
  const types = Object.keys((content as Partial<Media>).content ?? {})
  return codes(types.length > 0 ? types : [outlineOf(content)], ' or ')
}

function codes(words: readonly string[], between: string = ', '): string {
  return words.map((word) => `\`${word}\``).join(between)
}
