import { hostname } from 'node:os'
import process from 'node:process'
import type { Random } from '@rollcall/runtime'
import { drawDigits } from '../catalog/idempotency-key.ts'

/** Returns a name for this process and one purpose: host, process id and some random characters. */
export function ownName(random: Random): string {
  return `${hostname()}:${process.pid}:${drawDigits(random)}`
}
