/**
 * The names and contents of the resources in all scenarios, for our own drivers and, as Lua, for wrk.
 *
 * @module
 */

import { API_BASE } from '@rollcall/protocol'

/** A type that every registry has, with the key `name`. */
export const TYPE = 'deploy'
/** The namespace for all content of the bench. */
export const TOP = 'bench'
/** The number of leaves below it. */
export const LEAVES = 100
/** The size of the batches that fill a catalog. Each is smaller than a request of a megabyte. */
export const FILLING = { batch: 2_000, connections: 4 } as const

/** The values that resources share; each has one of them. */
export const SYSTEMS = ['debian', 'ubuntu', 'rocky', 'suse', 'windows']
const TEAMS = 50
const RACKS = 500

/** Returns the name of a leaf. */
export function leafName(at: number): string {
  return `leaf-${at}`
}

/** Returns the path of a leaf. */
export function leafPath(at: number): string {
  return `${TOP}/${leafName(at)}`
}

/** Returns the properties of resource number `n`: three unique values, and three that other resources share. */
export function propertiesOf(n: number): Readonly<Record<string, string>> {
  return {
    name: nameOf(n),
    ip: `10.${n >> 16}.${(n >> 8) & 255}.${n & 255}`,
    sn: serialOf(n),
    os: SYSTEMS[n % SYSTEMS.length] ?? '',
    team: `team-${(n * 13) % TEAMS}`,
    rack: `rack-${n % RACKS}`,
  }
}

export function nameOf(n: number): string {
  return `web-${n}.rack-${n % RACKS}.dc.example.com`
}

/** Returns a pseudorandom number for `n`, so that the values are not sorted. */
export function serialOf(n: number): string {
  const stir = (factor: number) => (Math.imul(n + 1, factor) >>> 0).toString(16).padStart(8, '0')
  return `${stir(0x9e_37_79_b1)}-${stir(0x85_eb_ca_6b)}-${stir(0xc2_b2_ae_35)}`
}

/** Returns the body that adds resources to one leaf in one step, starting at number `first`. */
export function batchOf(first: number, count: number, ns: string): string {
  const ops = Array.from({ length: count }, (_, at) => ({
    add: { ns, properties: propertiesOf(first + at) },
  }))
  return JSON.stringify({ ops })
}

export function resourcesPath(suffix = ''): string {
  return `${API_BASE}/resources/${TYPE}${suffix}`
}
