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
  /** Epoch milliseconds that distinguish this process from its predecessor. Default: now. */
  readonly session?: number
  /** Called after each confirmed register, including repeated ones. */
  onRegistered?(registration: Registration, instance: Instance): void
  /**
   * Called after the registrar drops a registration: `superseded` by a newer process, or rejected.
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
