/**
 * The machine of a result.
 *
 * @module
 */

import { cpus, totalmem } from 'node:os'
import type { Tools } from '../../../scripts/programs/debian/bench-tools.ts'

/** Describes the machine and the versions of the programs in one sentence. */
export function machineOf({ versions }: Tools): string {
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB`
  const programs = Object.entries(versions).map((program) => program.join(' '))
  return `Measured on ${cpus().length} cores (${cpus()[0]?.model}) with ${memory}, Node ${process.versions.node}, ${programs.join(', ')}.`
}
