/**
 * Formats the registered services as a short table.
 *
 * @module
 */

import type { Registration } from '@rollcall/client'
import type { Survey } from './registrations.ts'

const HEADINGS = ['SERVICE', 'INSTANCE', 'BIND', 'PID', 'USER', 'COMMAND']
const ROWS_MAX = 25
const BYTES_PER_GIB = 2 ** 30

/** Formats rows under headings, as lines that fit the output. */
export type FormatTable = (
  headings: readonly string[],
  rows: readonly (readonly string[])[],
) => readonly string[]

/** Returns the facts of the machine, then a line for each service. */
export function reportLines(
  survey: Survey,
  registrations: readonly Registration[],
  table: FormatTable,
): string[] {
  const { machine, scan } = survey
  const [, ...services] = registrations
  const memory = (machine.memoryBytes / BYTES_PER_GIB).toFixed(1)
  return [
    `${machine.hostname}: ${machine.cores} cores, ${memory} GiB memory, ${machine.os}, ` +
      `kernel ${machine.kernel} ${machine.arch}`,
    `Addresses: ${machine.addresses.join(', ')}`,
    '',
    ...table(HEADINGS, services.slice(0, ROWS_MAX).map(row)),
    ...(services.length > ROWS_MAX ? [`… and ${services.length - ROWS_MAX} more`] : []),
    ...leftOut(scan),
  ]
}

/** Returns the addresses at which a registry node shows the registrations. */
export function lookAtLines(server: string): string[] {
  const base = server.replace(/\/+$/, '')
  return [
    'Look at:',
    ...['/ui/', '/registry/v1/services', '/docs', '/metrics'].map((path) => `  ${base}${path}`),
  ]
}

/** Returns what a scan could not see. */
export function leftOut({ readable, withoutProcess }: Survey['scan']): string[] {
  if (!readable)
    return ['This system has no /proc/net/tcp, so the agent cannot find listening sockets.']
  if (withoutProcess === 0) return []
  const sockets = withoutProcess === 1 ? 'socket' : 'sockets'
  return [`Omitted ${withoutProcess} listening ${sockets} whose processes the agent cannot see.`]
}

function row({ service, id, body }: Registration): string[] {
  const { bind = '', pid = '', user = '', command = '' } = body.metadata ?? {}
  return [service, id, bind, pid, user, command]
}
