/**
 * The options of a registrar.
 *
 * @module
 */

import type { Instance, RegistryError } from '@rollcall/protocol'
import type { Clock, Logger, Random } from '@rollcall/runtime'
import type { RollcallClient } from '../client.ts'
import { only, warnAboutUnknown, type KnownOf } from '../options/unknown-options.ts'
import type { Registration } from './registrar-state.ts'

export interface RegistrarOptions {
  readonly client: RollcallClient
  readonly clock?: Clock
  readonly random?: Random
  readonly log?: Logger
  /**
   * The process start in epoch milliseconds, which distinguishes this process from an earlier
   * process with the same instance id. Default: now.
   */
  readonly session?: number
  /** Called each time a server confirms a registration, including a repeated registration. */
  onRegistered?(registration: Registration, instance: Instance): void
  /**
   * Called after the registrar drops a registration, because a newer process has replaced it
   * (`superseded`) or a server has rejected it.
   */
  onLost?(registration: Registration, error: RegistryError): void
}

const KNOWN: KnownOf<RegistrarOptions> = only(
  'client',
  'clock',
  'random',
  'log',
  'session',
  'onRegistered',
  'onLost',
)

export function checkRegistrarOptions(options: RegistrarOptions): void {
  warnAboutUnknown(options, { call: 'new Registrar()', known: KNOWN, log: options.log })
}
