/**
 * How many instances of each machine are up, and who has drained it.
 *
 * @module
 */

import {
  MACHINE_GAP_TEXTS,
  type DrainedMachine,
  type MachineCount,
  type MachineGap,
} from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { readingSome, useMay } from '../../live/identity.ts'
import { roll, useVersion } from '../../live/roll.ts'
import type { Read } from '../../live/use-read.ts'
import { useRestedRead } from '../../live/use-rested-read.ts'
import { hostKeyOf } from '../../model/inventory/machine-rows.ts'
import { to } from '../../parts/route.ts'
import { number } from '../../parts/text.tsx'
import { DrainNote } from './drain-note.tsx'

export interface InstanceCounts {
  readonly gaps: readonly MachineGap[]
  readonly of: (hostname: string) => MachineCount | undefined
  readonly drainsOf: (hostname: string) => readonly DrainedMachine[]
}

const GAP_TEXTS: typeof MACHINE_GAP_TEXTS = {
  ...MACHINE_GAP_TEXTS,
  rights: 'The counts have only the instances that you may read.',
}

/**
 * Reads the counts, and reads them again after services or machines have changed. The node scans
 * all instances for each read.
 */
export function useInstanceCounts(isWanted = true): Read<InstanceCounts | undefined> {
  const isRead = useMay()(readingSome('services')) && isWanted
  const versions = [roll.useOnly((all) => isRead && all), useVersion('namespaces')]
  return useRestedRead(async () => (isRead ? await readCounts() : undefined), versions)
}

async function readCounts(): Promise<InstanceCounts> {
  const [{ gaps, machines }, drains] = await Promise.all([
    api().machines.counts(),
    api().machines.drains(),
  ])
  const counts = new Map(machines.map((machine) => [hostKeyOf(machine.name), machine]))
  const drainsByKey = new Map<string, DrainedMachine[]>()
  for (const drain of drains) {
    const key = hostKeyOf(drain.name)
    drainsByKey.set(key, [...(drainsByKey.get(key) ?? []), drain])
  }
  return {
    gaps,
    of: (hostname) => counts.get(hostKeyOf(hostname)),
    drainsOf: (hostname) => drainsByKey.get(hostKeyOf(hostname)) ?? [],
  }
}

export function InstancesUp(props: {
  readonly counts: InstanceCounts | undefined
  readonly hostname: string
}): ReactNode {
  const { counts, hostname } = props
  const found = counts?.of(hostname)
  if (!found) return <span className="soft">{counts?.gaps.length === 0 ? 'none' : '–'}</span>
  return (
    <a
      href={to('machine', { name: hostname })}
      className={found.up < found.instances ? 'reason' : undefined}
    >
      {number(found.up)} of {number(found.instances)} up
    </a>
  )
}

export function MachineDrains(props: {
  readonly counts: InstanceCounts | undefined
  readonly hostname: string
}): ReactNode {
  return props.counts?.drainsOf(props.hostname).map((drain) => (
    <small key={`${drain.sinceMs} ${drain.principal}`}>
      <DrainNote drain={drain} />
    </small>
  ))
}

/** Says why the counts are missing or may be too low. */
export function CountGaps({ value, error }: Read<InstanceCounts | undefined>): ReactNode {
  if (error) return <small>The instances could not be counted. {error.message}</small>
  return value?.gaps.map((gap) => <small key={gap}>{GAP_TEXTS[gap]}</small>)
}
