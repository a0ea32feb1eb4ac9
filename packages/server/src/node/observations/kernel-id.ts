import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { tryOr } from '@rollcall/runtime'

/**
 * Returns an id that all processes of one machine share. Containers have hostnames of their own, but
 * the boot id of their host.
 */
export function kernelId(): string {
  const id = tryOr(hostname(), () => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'))
  return createHash('sha256').update(id).digest('hex').slice(0, 16)
}
