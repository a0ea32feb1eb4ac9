/**
 * The fields of a request from a form (multipart or URL-encoded) or from the query.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'

const MULTIPART = /^multipart\/form-data\b/i
const URL_ENCODED = 'application/x-www-form-urlencoded'

/** Parses the bodies of the routes that follow as forms, whatever their content type is. */
export function takeForms(api: FastifyInstance): void {
  api.removeAllContentTypeParsers()
  const parse = async ({ headers }: FastifyRequest, body: Buffer): Promise<URLSearchParams> => {
    // An empty body is not a valid multipart form.
    if (body.length === 0) return new URLSearchParams()
    const type = headers['content-type'] ?? ''
    return readForm(body, MULTIPART.test(type) ? type : URL_ENCODED)
  }
  api.addContentTypeParser('*', { parseAs: 'buffer' }, parse)
}

/** The fields of one request. A value in the form overrides one in the query. */
export class Fields {
  readonly #sources: readonly URLSearchParams[]

  constructor({ url, body }: FastifyRequest) {
    const queryAt = url.indexOf('?')
    const query = new URLSearchParams(queryAt < 0 ? '' : url.slice(queryAt + 1))
    this.#sources = body instanceof URLSearchParams ? [body, query] : [query]
  }

  /** Whether the request contains the field, even if empty. */
  has(name: string): boolean {
    return this.#sources.some((source) => source.has(name))
  }

  /** Returns the first value that is not empty, or an empty string. */
  text(name: string): string {
    for (const source of this.#sources) {
      const value = source.get(name)
      if (value !== null && value !== '') return value
    }
    return ''
  }

  /** Returns the value of a required field. Throws `invalid_argument`. */
  required(name: string): string {
    const text = this.text(name)
    if (text === '') throw invalidArgument(`${name} is missing.`, { field: name })
    return text
  }
}

/** Parses a form with the parser of the platform. The value of a file is its content. */
async function readForm(body: Buffer, type: string): Promise<URLSearchParams> {
  const form = await new Response(body, { headers: { 'content-type': type } })
    .formData()
    .catch((error: unknown) => {
      throw invalidArgument(`The form cannot be read: ${String(error)}.`)
    })
  const fields = new URLSearchParams()
  for (const [name, value] of form) {
    fields.append(name, typeof value === 'string' ? value : await value.text())
  }
  return fields
}
