/**
 * Finds the programs of other projects that Debian lacks, for benchmarks and conformance tests.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { CACHE } from './paths.ts'

interface Source {
  readonly version: string
  /** The arguments for which the program prints its version. */
  readonly asks: string
  /** Default: the name of the program. */
  readonly packageName?: string
  /** Another program of the same package, whose folder it shares. */
  readonly comesWith?: string
}

const PROGRAMS = {
  consul: { version: '1.7.3', asks: 'version' },
  traefik: { version: '3.7.1', asks: 'version' },
  prometheus: { version: '2.34.0', asks: '--version' },
  vault: { version: '2.0.1', asks: 'version' },
  tofu: { version: '1.11.5', asks: 'version', packageName: 'opentofu' },
  postgres: { version: '18.6', asks: '--version', packageName: 'postgresql' },
  'kube-apiserver': { version: '1.34.3', asks: '--version', packageName: 'kubernetes-server' },
  'kube-controller-manager': {
    version: '1.34.3',
    asks: '--version',
    packageName: 'kubernetes-server',
    comesWith: 'kube-apiserver',
  },
  helm: { version: '4.2.0', asks: 'version', packageName: 'kubernetes-helm' },
  kubectl: { version: '1.34.3', asks: 'version --client', packageName: 'kubernetes-client' },
  coredns: { version: '1.8.4', asks: '-version' },
} satisfies Record<string, Source>

export type ProgramName = keyof typeof PROGRAMS

export const PROGRAM_NAMES = Object.keys(PROGRAMS) as readonly ProgramName[]

/** A program that runs on this machine. */
export interface Program {
  readonly path: string
  readonly version: string
}

/**
 * Returns the program that `ROLLCALL_BENCH_<NAME>` names, or that of the PATH. Without one, it is
 * installed from conda-forge into `.cache/conda`. Rejects with advice if that fails.
 */
export async function findProgram(name: ProgramName): Promise<Program> {
  const variable = `ROLLCALL_BENCH_${name.toUpperCase().replaceAll('-', '_')}`
  const named = process.env[variable]
  const { comesWith = name }: Source = PROGRAMS[name]
  const prefix = join(CACHE, 'conda', comesWith)
  const own = join(prefix, 'bin', name)
  const found =
    named === undefined
      ? ((await tryProgram(name, name)) ??
        (await tryProgram(name, own)) ??
        (await install(name, prefix).then(() => tryProgram(name, own))))
      : await tryProgram(name, named)
  if (found) return found
  throw new Error(
    `Found no ${name} that runs. Put it on the PATH, name it in ${variable}, or install micromamba, which gets it from conda-forge.`,
  )
}

async function tryProgram(name: ProgramName, path: string): Promise<Program | undefined> {
  const said = await promisify(execFile)(path, PROGRAMS[name].asks.split(' ')).catch(
    () => undefined,
  )
  const text = `${said?.stdout}${said?.stderr}`
  const version = /^.*?(\d+(?:\.\d+){1,2})/.exec(text)?.[1] ?? 'unknown'
  // Debian builds Prometheus without `consul_sd`.
  const isUnfit = name === 'prometheus' && text.includes('debian')
  return said === undefined || isUnfit ? undefined : { path, version }
}

async function install(name: ProgramName, prefix: string): Promise<void> {
  const { packageName = name, version }: Source = PROGRAMS[name]
  const wanted = `${packageName}=${version}`
  const args = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', wanted]
  await promisify(execFile)('micromamba', args).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
}
