/**
 * The parameters of a request, which Nacos takes from the query and from a form alike.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { formField, queryOf } from '../../http/form-field.ts'
import { flagIn, numberIn } from './values.ts'

export class Parameters {
  readonly #query: string
  readonly #form: string

  constructor({ url, body }: { readonly url: string; readonly body?: unknown }) {
    this.#query = queryOf(url)
    this.#form = typeof body === 'string' ? body : ''
  }

  /** Returns a parameter. As in Nacos, the query takes precedence over the form. */
  get(name: string): string | undefined {
    return formField(this.#query, name) ?? formField(this.#form, name)
  }

  /** Returns a parameter, or an empty string if it is absent. */
  text(name: string): string {
    return this.get(name) ?? ''
  }

  /** Throws `invalid_argument` for an absent or empty parameter. */
  required(name: string): string {
    const text = this.text(name)
    if (text === '') throw invalidArgument(`${name} is missing.`, { field: name })
    return text
  }

  /** Returns a boolean parameter, if it is present. Throws `invalid_argument`. */
  flag(name: string): boolean | undefined {
    return flagIn(name, this.get(name))
  }

  /** Returns a numeric parameter, if it is present. Throws `invalid_argument`. */
  number(name: string): number | undefined {
    return numberIn(name, this.get(name))
  }
}
