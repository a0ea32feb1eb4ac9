import { escapeName, unescapeName } from '../key-escapes.ts'
import { FAMILY } from '../key-schema.ts'

export const MACHINE_DRAINS_PREFIX = `${FAMILY.machineDrain}/`

export interface MachineDrainPlace {
  /** The same for all spellings of the machine's name. */
  readonly machine: string
  /** The name of the principal; empty in a registry without principals. */
  readonly owner: string
}

export function machineDrainKey({ machine, owner }: MachineDrainPlace): string {
  return `${MACHINE_DRAINS_PREFIX}${escapeName(machine)}/${owner}`
}

/** Returns undefined for a key of another form. */
export function parseMachineDrainKey(stored: string): MachineDrainPlace | undefined {
  const [, machine, owner = ''] = /^.\/([^/]+)\/(.*)$/s.exec(stored) ?? []
  return machine === undefined ? undefined : { machine: unescapeName(machine), owner }
}
