/**
 * The moments of a restore at which tests inject faults, and checks of the content afterwards.
 *
 * @module
 */

import type { RestoreStatus } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { keyAt, type BackupContent } from './backup-file.ts'
import type { CatalogClient } from './catalog-client.ts'
import { Restoring } from './restoring.ts'

export const OLD: BackupContent = { prefix: 'old/', keys: 3_000, value: 'old' }

/** Returns whether a node has exactly the old or the new content. Throws if it has neither. */
export async function held(client: CatalogClient, fresh: BackupContent): Promise<'old' | 'new'> {
  const entries = await client.list('')
  const content = entries[0]?.key.startsWith(OLD.prefix) === true ? OLD : fresh
  const { prefix, keys, value } = content
  const valueBase64 = Buffer.from(value).toString('base64')
  const isWhole =
    entries.length === keys &&
    entries.every(
      (entry, at) => entry.key === keyAt(prefix, at) && entry.valueBase64 === valueBase64,
    )
  if (isWhole) return content === OLD ? 'old' : 'new'
  throw new Error(
    `The node has other content: ${entries.length} keys, starting with ${entries[0]?.key}.`,
  )
}

/** Waits until a node has finished all work of a restore. */
export async function untilIdle(url: string): Promise<RestoreStatus> {
  await using asking = new Restoring(url, 0)
  const look = async () => {
    const status = await asking.status()
    return status.state === 'idle' ? status : undefined
  }
  return await until('the restore is idle', look, { everyMs: 50 })
}

export interface Moment {
  readonly name: string
  /** Sends the required part of the file and resolves at the moment. */
  readonly reach: (restoring: Restoring, newFile: Buffer) => Promise<unknown>
  readonly leaves: readonly ('old' | 'new')[]
}

export const MOMENTS: readonly Moment[] = [
  {
    name: 'has received half of the file',
    reach: (restoring, newFile) => {
      restoring.send(newFile.subarray(0, newFile.length / 2))
      return restoring.untilIt('has half', ({ progress }) => (progress ?? 0) > 0.4)
    },
    leaves: ['old'],
  },
  {
    name: 'has received all but the last byte',
    reach: (restoring, newFile) => {
      restoring.send(newFile.subarray(0, -1))
      const share = (newFile.length - 1) / newFile.length
      return restoring.untilIt('lacks a byte', ({ progress }) => (progress ?? 0) >= share)
    },
    leaves: ['old'],
  },
  {
    name: 'starts to write',
    reach: (restoring, newFile) => {
      restoring.send(newFile)
      return restoring.untilIt('writes', ({ state }) => state === 'writing')
    },
    leaves: ['old', 'new'],
  },
  {
    name: 'has written most',
    reach: (restoring, newFile) => {
      restoring.send(newFile)
      const isFar = ({ state, progress }: RestoreStatus) =>
        state === 'writing' ? (progress ?? 0) > 0.7 : ['flipping', 'cleaning'].includes(state)
      return restoring.untilIt('has written most', isFar)
    },
    leaves: ['old', 'new'],
  },
  {
    name: 'switches to the new content',
    reach: async (restoring, newFile) => {
      const old = await restoring.status()
      restoring.send(newFile)
      const isFlipping = ({ state, generation }: RestoreStatus) =>
        state === 'flipping' || generation > old.generation
      return restoring.untilIt('flips', isFlipping)
    },
    leaves: ['old', 'new'],
  },
  {
    name: 'deletes the old content',
    reach: async (restoring, newFile) => {
      const old = await restoring.status()
      restoring.send(newFile)
      return restoring.untilIt('cleans', ({ state, generation }) => {
        // On a busy machine, the cleaning may be over before the next look.
        return (state === 'cleaning' || state === 'idle') && generation > old.generation
      })
    },
    leaves: ['new'],
  },
]
