/**
 * The output of the agent: first a table, then a line for each change.
 *
 * @module
 */

import type { Registrar, Registration } from '@rollcall/client'
import type { RegistryError } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { oneLine } from './plain-text.ts'
import { lookAtLines, reportLines, type FormatTable } from './report.ts'
import type { Changes } from './self-registration.ts'

export interface AnnouncerOptions {
  readonly print: (line: string) => void
  readonly table: FormatTable
  readonly log: Logger
  /** The registry node to point at. */
  readonly lookAt: string
}

export class Announcer {
  readonly #options: AnnouncerOptions
  readonly #refusals = new Set<string>()
  /** The rejected registrations, until the table is printed without them. */
  #omitted: Set<Registration> | undefined = new Set()
  #isFirst = true

  constructor(options: AnnouncerOptions) {
    this.#options = options
  }

  /** Prints changes: the first as a table, after the registry has confirmed it. */
  changes(
    { survey, appeared, gone, turned }: Changes,
    registrar: Pick<Registrar, 'settled'>,
  ): void {
    const { print, table, log, lookAt } = this.#options
    if (!this.#isFirst) {
      for (const registration of appeared)
        print(`+ ${briefly(registration)}${failure(registration)}`)
      for (const registration of turned) {
        print(`~ ${briefly(registration)}${failure(registration) || ' is up'}`)
      }
      for (const registration of gone) print(`- ${briefly(registration)}`)
      return
    }
    this.#isFirst = false
    registrar.settled().then(
      () => {
        const listed = appeared.filter((one, at) => at === 0 || this.#omitted?.has(one) !== true)
        this.#omitted = undefined
        for (const line of reportLines(survey, listed, table)) print(line)
        for (const line of ['', ...lookAtLines(lookAt)]) print(line)
      },
      () => {
        log.debug({}, 'stopped before the first registration was confirmed')
      },
    )
  }

  /** Prints the first rejected registration for each error code. The log has all of them. */
  lost(registration: Registration, { code, message }: RegistryError): void {
    this.#omitted?.add(registration)
    if (this.#refusals.has(code)) return
    this.#refusals.add(code)
    this.#options.print(`The registry rejected ${briefly(registration)}: ${message}`)
  }
}

function failure({ body }: Registration): string {
  return body.status === 'down' ? ` is down: ${oneLine(body.statusReason ?? '')}` : ''
}

function briefly({ service, id, body }: Registration): string {
  return [service, id, ...body.addresses.slice(0, 1)].join(' ')
}
