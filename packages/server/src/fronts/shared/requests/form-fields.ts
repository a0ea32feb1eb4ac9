/**
 * The fields of a request from a form (multipart or URL-encoded) or from the query.
 *
 * @module
 */

import { Busboy } from '@fastify/busboy'
import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { queryOf } from '../../../http/form-field.ts'

const MULTIPART = /^multipart\/form-data\b/i

/** Parses the bodies of the routes that follow as forms, whatever their content type is. */
export function takeForms(api: FastifyInstance): void {
  api.removeAllContentTypeParsers()
  const parse = async ({ headers }: FastifyRequest, body: Buffer): Promise<URLSearchParams> => {
    const type = headers['content-type'] ?? ''
    // An empty body is not a valid multipart form.
    const isMultipart = body.length > 0 && MULTIPART.test(type)
    return isMultipart ? readMultipart(body, type) : new URLSearchParams(body.toString())
  }
  api.addContentTypeParser('*', { parseAs: 'buffer' }, parse)
}

/** The fields of one request. A value in the form overrides one in the query. */
export class FormFields {
  readonly #sources: readonly URLSearchParams[]

  constructor({ url, body }: FastifyRequest) {
    const query = new URLSearchParams(queryOf(url))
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

/**
 * Parses a multipart form. The value of a file field is the file's content. Rejects with
 * `invalid_argument`.
 */
async function readMultipart(body: Buffer, type: string): Promise<URLSearchParams> {
  const fields = new URLSearchParams()
  try {
    const parser = new Busboy({
      headers: { 'content-type': type },
      isPartAFile: () => false,
      // Only the body limit applies. The parser would silently truncate a value above `fieldSize`.
      limits: { fieldSize: body.length },
    })
    await new Promise((resolve, reject) => {
      parser.on('field', (name, value) => fields.append(name, value))
      parser.on('finish', () => resolve(undefined)).on('error', reject)
      parser.end(body)
    })
  } catch (error) {
    throw invalidArgument(`The form cannot be read: ${String(error)}.`)
  }
  return fields
}
