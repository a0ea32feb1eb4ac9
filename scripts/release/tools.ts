/**
 * Checks the tools that the steps need, before the first step starts.
 *
 * Programs of other projects and earlier releases are downloaded or built in `.cache`. Compilers and
 * system tools are only named, since installing them would change the machine.
 *
 * @module
 */

import { spawnSync } from 'node:child_process'
import { FASTEST } from '../programs/fastest-releases.ts'
import { findProgram, PROGRAM_NAMES } from '../programs/conda.ts'
import { debianTools } from '../programs/debian/bench-tools.ts'
import { commandOf, LAST_RELEASE, RELEASES, type Release } from '../programs/releases.ts'
import { NODES } from '../programs/node-versions.mjs'
import { provide as providePrograms, unobtainable, type ProgramName } from '../programs/provide.mjs'
import { COMMAND_ADVICE, type SystemCommand } from '../programs/system-commands.ts'
import type { Group, Step } from './steps.ts'

export interface Tool {
  readonly name: string
  readonly neededBy: readonly Group[]
  /** Installs the tool if that is possible. Throws or rejects with advice if it is still missing. */
  readonly provide: (note: (line: string) => void) => unknown
}

/** The commands that conformance tests take from the machine. */
const CONFORMANCE_COMMANDS: readonly SystemCommand[] = [
  'cargo',
  'cc',
  'go',
  'ip',
  'javac',
  'mvn',
  'nft',
  'nsenter',
  'python3',
  'readelf',
  'systemd-analyze',
  'unshare',
]

/** The programs that the tests of a group start, apart from the versions of their step. */
const FURTHER_PROGRAMS: Readonly<Partial<Record<Group, readonly ProgramName[]>>> = {
  test: ['chromium'],
  long: ['chromium', 'etcd-3.4', 'etcd-3.5', ...NODES],
  node: ['chromium'],
  etcd: ['etcd-3.4', 'etcd-3.5'],
  conformance: ['chromium', 'etcd-3.5', 'nfpm'],
}

const TOOLS: readonly Tool[] = [
  { name: 'root', neededBy: ['conformance'], provide: checkRoot },
  systemCommand('curl', ['test', 'long', 'node', 'conformance']),
  systemCommand('taskset', ['guard']),
  ...CONFORMANCE_COMMANDS.map((name) => systemCommand(name, ['conformance'])),
  ...PROGRAM_NAMES.map((name): Tool => ({
    name,
    neededBy: ['conformance'],
    provide: () => findProgram(name),
  })),
  { name: 'wrk and h2load', neededBy: ['guard'], provide: debianTools },
  ...RELEASES.map(earlierRelease),
]

/** Returns the programs that these steps start, and the tools of all groups. */
export function toolsFor(steps: readonly Step[]): Tool[] {
  const programs = [...new Set(steps.flatMap(programsOf))].map((name) => {
    const groups = steps.filter((step) => programsOf(step).includes(name)).map(({ group }) => group)
    return testProgram(name, [...new Set(groups)])
  })
  return [...programs, ...TOOLS]
}

/** Returns one sentence for each tool that the groups need and that is still missing. */
export async function provideTools(
  tools: readonly Tool[],
  groups: ReadonlySet<Group>,
  note: (line: string) => void,
): Promise<string[]> {
  const missing: string[] = []
  for (const { name, neededBy, provide } of tools) {
    const affected = neededBy.filter((group) => groups.has(group))
    if (affected.length === 0) continue
    try {
      await provide(note)
    } catch (error) {
      missing.push(`Missing for ${affected.join(', ')}: ${name}. ${(error as Error).message}`)
    }
  }
  return missing
}

function checkRoot(): void {
  if (process.getuid?.() !== 0) throw new Error('Run as root, for network namespaces.')
}

function systemCommand(name: SystemCommand, neededBy: readonly Group[]): Tool {
  const provide = (): void => {
    if (spawnSync('sh', ['-c', `command -v ${name}`]).status === 0) return
    throw new Error(`Put it on the PATH. ${COMMAND_ADVICE[name]}`)
  }
  return { name, neededBy, provide }
}

function programsOf({ group, versions }: Step): ProgramName[] {
  const etcds = versions.etcd.map((release): ProgramName => `etcd-${release}`)
  return [versions.node, ...etcds, ...(FURTHER_PROGRAMS[group] ?? [])]
}

function testProgram(name: ProgramName, neededBy: readonly Group[]): Tool {
  const provide = (): void => {
    if (providePrograms([name])) return
    throw new Error(unobtainable([name])[0] ?? `"node scripts/setup.mjs ${name}" shows the cause.`)
  }
  return { name, neededBy, provide }
}

function earlierRelease(release: Release): Tool {
  const isFastest = Object.values(FASTEST).some((fastest) => fastest.release === release)
  const ofEarlier: readonly Group[] = isFastest ? ['guard'] : []
  const groups: readonly Group[] =
    release === LAST_RELEASE ? ['long', 'conformance', 'guard'] : ofEarlier
  return {
    name: `Rollcall ${release}`,
    neededBy: ['upgrade', ...groups],
    provide: (note) => commandOf(release, note),
  }
}
