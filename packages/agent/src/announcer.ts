/**
 * The output of the agent: first a table, then a line for each change.
 *
 * @module
 */

import type { Registrar, Registration } from '@rollcall/client'
import type { RegistryError } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import { isDisplacedBy } from './listener-processes.ts'
import { machineOffer } from './offered-addresses.ts'
import { oneLine } from './plain-text.ts'
import { keyOf, type Survey } from './registrations.ts'
import { lookAtLines, offerLines, reportLines, type FormatTable } from './report.ts'
import type { Changes } from './self-registration.ts'

export interface AnnouncerOptions {
  readonly print: (line: string) => void
  readonly table: FormatTable
  readonly log: Logger
  /** The registry node that the output tells the user to look at. */
  readonly lookAt: string
}

export class Announcer {
  #options: AnnouncerOptions
  readonly #refusals = new Set<string>()
  /** The rejected registrations to omit from the table. Cleared when the table is printed. */
  readonly #omitted = new Set<string>()
  /** The listeners that are not listed for now, and that the agent keeps asking for. */
  readonly #waiting = new Set<string>()
  /** The rows of the table, starting with the machine. Undefined once the table is printed. */
  #listed: Map<string, Registration> | undefined = new Map()
  /** Whether the output last said that `--networks` matches no address. */
  #isUnmatched = false

  constructor(options: AnnouncerOptions) {
    this.#options = options
  }

  /**
   * Prints changes. The changes that arrive before `settled` first resolves are printed together as
   * one table.
   */
  changes(changes: Changes, registrar: Pick<Registrar, 'settled'>): void {
    const { print, log } = this.#options
    const { survey, appeared, changed, gone, turned } = changes
    const listed = this.#listed
    for (const one of gone) this.#waiting.delete(keyOf(one))
    if (!listed) {
      this.#printNetworkChange(survey)
      for (const one of appeared) print(`+ ${briefly(one)}${failure(one)}`)
      for (const one of turned) print(`~ ${briefly(one)}${failure(one) || ' is up'}`)
      for (const one of gone) print(`- ${briefly(one)}`)
      return
    }
    const isFirst = listed.size === 0
    for (const one of [...appeared, ...changed]) listed.set(keyOf(one), one)
    for (const one of gone) listed.delete(keyOf(one))
    if (!isFirst) return
    registrar.settled().then(
      () => {
        this.#printTable(survey, [...listed.values()])
      },
      () => {
        log.debug({}, 'stopped before the first registration was confirmed')
      },
    )
  }

  #printNetworkChange({ machine }: Survey): void {
    const { isUnmatched } = machineOffer(machine)
    if (isUnmatched === this.#isUnmatched) return
    this.#isUnmatched = isUnmatched
    for (const line of offerLines(machine)) this.#options.print(line)
  }

  #printTable(survey: Survey, all: readonly Registration[]): void {
    const { print, table, lookAt } = this.#options
    const listed = all.filter((one, at) => at === 0 || !this.#omitted.has(keyOf(one)))
    this.#listed = undefined
    this.#omitted.clear()
    this.#isUnmatched = machineOffer(survey.machine).isUnmatched
    for (const line of [...reportLines(survey, listed, table), '', ...lookAtLines(lookAt)])
      print(line)
    for (const one of listed) if (failure(one) !== '') print(`~ ${briefly(one)}${failure(one)}`)
  }

  /**
   * Stops all output. Once the agent has lost its machine's instance, the loss of its other
   * instances is only a consequence, and is not worth printing.
   */
  close(): void {
    this.#options = { ...this.#options, print: () => {} }
  }

  /** Prints a listener that is listed after it had to wait. */
  registered(registration: Registration): void {
    if (this.#waiting.delete(keyOf(registration)))
      this.#options.print(`+ ${briefly(registration)}${failure(registration)}`)
  }

  /**
   * Prints each listener whose program has its own registration. Of the other rejections, prints the
   * first for each error code; the log has all of them.
   */
  lost(registration: Registration, error: RegistryError): void {
    const key = keyOf(registration)
    const { code, message, details } = error
    if (this.#listed) this.#omitted.add(key)
    if (isDisplacedBy(error, registration)) {
      if (!this.#waiting.delete(key))
        this.#options.print(
          `= ${briefly(registration)} is left to another registration of the program`,
        )
      if (details['displacement'] === 'provisional') this.#waiting.add(key)
      return
    }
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
