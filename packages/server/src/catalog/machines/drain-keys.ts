import { createHash } from 'node:crypto'
import { escapeName, unescapeName } from '../key-escapes.ts'
import { FAMILY } from '../key-schema.ts'

export const MACHINE_DRAINS_PREFIX = `${FAMILY.machineDrain}/`

export interface MachineDrainPlace {
  /** The same for all spellings of the machine's name. */
  readonly machine: string
  /** The name of the principal; empty in a registry without principals. */
  readonly owner: string
  /**
   * A hash of the reason, which distinguishes a principal's additional holds from its first drain
   * of the machine. Nodes of 0.8.0 read it as part of the owner, and so apply these holds too.
   */
  readonly slot?: string
}

const SLOT_LENGTH = 16
const KEY = new RegExp(`^./([^/]+)/(.*?)(?:#([0-9a-f]{${SLOT_LENGTH}}))?$`, 's')

export function slotOf(reason: string = ''): string {
  return createHash('sha256').update(reason).digest('hex').slice(0, SLOT_LENGTH)
}

export function machineDrainKey({ machine, owner, slot }: MachineDrainPlace): string {
  return `${MACHINE_DRAINS_PREFIX}${escapeName(machine)}/${owner}${slot === undefined ? '' : `#${slot}`}`
}

/** Returns undefined for a key of another form. */
export function parseMachineDrainKey(stored: string): MachineDrainPlace | undefined {
  const [, machine, owner = '', slot] = KEY.exec(stored) ?? []
  if (machine === undefined) return undefined
  return { machine: unescapeName(machine), owner, ...(slot !== undefined && { slot }) }
}
