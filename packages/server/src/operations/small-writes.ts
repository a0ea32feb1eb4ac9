/**
 * Recognises the writes of keys that a full node accepts from its reserve, because coordination
 * depends on them: a small key with a lease or a session, a small key beside a lock, and a small
 * change to an existing key.
 *
 * Each function returns the keys that a call enlarges, or undefined if the call is not such a
 * write.
 *
 * @module
 */

import type { KeyGrowth } from '../bridges/index.ts'
import { sizeOfKey, type KeyedLeaseEntry, type KeyStep, type Txn } from '../catalog/index.ts'
import type { Planes } from './planes.ts'

export type SmallWrites = readonly KeyGrowth[] | undefined

interface Put {
  readonly key: string
  readonly value: Uint8Array
  /** Whether the key gets a lease or a session. */
  readonly isHeld: boolean
}

/**
 * The most that a small write may add to a key. It leaves room for the key in which a new Vault
 * leader announces itself, which contains a certificate.
 */
const GROWTH_MAX_BYTES = 4_096

export function smallPut(
  planes: Planes,
  { key, value }: Pick<Put, 'key' | 'value'>,
  lease?: number,
): SmallWrites {
  return smallPuts(planes, [{ key, value, isHeld: Boolean(lease) }])
}

/** Which branch runs is known only at the commit, so both must qualify. */
export function smallTxn(planes: Planes, { then, otherwise }: Txn): SmallWrites {
  const puts = [...then, ...otherwise].flatMap((one) => ('put' in one ? [one.put] : []))
  return smallPuts(
    planes,
    puts.map(({ key, value, lease }) => ({ key, value, isHeld: Boolean(lease) })),
  )
}

export function smallSteps(planes: Planes, steps: readonly KeyStep[]): SmallWrites {
  const puts = steps.flatMap((step): Put[] =>
    step.kind === 'put' || step.kind === 'acquire'
      ? [{ key: step.key, value: step.value, isHeld: step.kind === 'acquire' }]
      : [],
  )
  return smallPuts(planes, puts)
}

export function smallLeaseEntry(
  { catalog: { keySizes } }: Planes,
  id: number,
  { key, value }: KeyedLeaseEntry,
): SmallWrites {
  const bytes = sizeOfKey(key, value)
  if (bytes > GROWTH_MAX_BYTES) return undefined
  // The name of the lease serves as the folder that selects the share of the reserve. The null
  // characters distinguish this name from ordinary keys.
  const name = `${keySizes.leaseWithout(id, key) ?? ''}/\0${id}\0${encodeURIComponent(key)}`
  return [{ name, bytes, currentBytes: () => keySizes.inLease(id, key) }]
}

function smallPuts({ catalog: { keySizes } }: Planes, puts: readonly Put[]): SmallWrites {
  const growths: KeyGrowth[] = []
  for (const { key, value, isHeld } of puts) {
    const bytes = sizeOfKey(key, value)
    const beforeBytes = keySizes.of(key)
    if (bytes <= beforeBytes) continue
    if (bytes - beforeBytes > GROWTH_MAX_BYTES) return undefined
    if (beforeBytes === 0 && !isHeld && !keySizes.isBesideLock(key)) return undefined
    growths.push({ name: key, bytes, currentBytes: () => keySizes.of(key) })
  }
  return growths
}
