/**
 * Requests of Sentinel's clients and of the pages of its dashboard. The messages of errors are those
 * of the original.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  escapeName,
  invalidArgument,
  isName,
  isReserved,
  LIMITS,
  PORT_MAX,
} from '@rollcall/protocol'
import type { FastifyRequest } from 'fastify'
import type { Heartbeat } from '../../operations/index.ts'
import { faultOfName } from '../shared/requests/foreign-names.ts'
import { FormFields } from '../shared/requests/form-fields.ts'

const INTEGER = /^-?\d{1,9}$/
/** The port of a client that has not opened its own yet. */
const NO_PORT = -1
const IP_MAX_LENGTH = 128

/** Throws `invalid_argument`. */
export function heartbeatOf(request: FastifyRequest): Heartbeat {
  const fields = new FormFields(request)
  const app = appIn(fields.text('app'))
  const ip = fields.text('ip')
  if (isIP(ip) === 0 || !isName(ip)) {
    const shown = fields.has('ip') ? ip.slice(0, IP_MAX_LENGTH) : 'null'
    throw invalidArgument(`invalid ip: ${shown}`)
  }
  const port = integerOf(fields, 'port')
  if (port === undefined || port < NO_PORT || port > PORT_MAX) throw invalidArgument('invalid port')
  const hostname = fields.text('hostname')
  if (hostname.length > LIMITS.hostnameMaxLength) throw invalidArgument('hostname too long')
  if (port === NO_PORT) throw invalidArgument('your port not set yet')
  const appType = fields.text('app_type') === '' ? 0 : integerOf(fields, 'app_type')
  if (appType === undefined) throw invalidArgument('invalid app_type')
  return { app, ip, port, hostname, appType, version: fields.text('v').trim() || 'unknown' }
}

/** Returns the address of a machine to remove; undefined if it is incomplete. */
export function removedMachineOf(
  request: FastifyRequest,
): { ip: string; port: number } | undefined {
  const fields = new FormFields(request)
  const port = integerOf(fields, 'port')
  return port === undefined ? undefined : { ip: fields.text('ip'), port }
}

function appIn(text: string): string {
  const isValid = text.trim() !== '' && faultOfName(text) === undefined
  if (isValid && !isReserved(text)) return escapeName(text)
  throw invalidArgument('invalid appName')
}

function integerOf(fields: FormFields, name: string): number | undefined {
  const text = fields.text(name)
  return INTEGER.test(text) ? Number(text) : undefined
}
