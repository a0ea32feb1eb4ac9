import { isLoopback } from '@rollcall/protocol'
import { hostsOfMachine } from '../bridges/index.ts'
import type { ShownInstance } from '../instances/index.ts'

/** Returns the names that a Consul node of this machine may have, in lowercase. */
export function namesOf({ id, record: { content } }: ShownInstance): Set<string> {
  const names = [id, content.hostname, ...hostsOfMachine(content.metadata)]
  return new Set(
    names.filter((name) => name !== '' && !isLoopback(name)).map((name) => name.toLowerCase()),
  )
}
