/**
 * Finds the programs of other projects that Debian lacks, for benchmarks and conformance tests.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { CACHE } from './paths.ts'

const PROGRAMS = {
  consul: { version: '1.7.3', asks: 'version' },
  traefik: { version: '3.7.1', asks: 'version' },
  prometheus: { version: '2.34.0', asks: '--version' },
}

export type ProgramName = keyof typeof PROGRAMS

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
  const variable = `ROLLCALL_BENCH_${name.toUpperCase()}`
  const named = process.env[variable]
  const prefix = join(CACHE, 'conda', name)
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
  const said = await promisify(execFile)(path, [PROGRAMS[name].asks]).catch(() => undefined)
  const text = `${said?.stdout}${said?.stderr}`
  const version = /^.*?(\d+\.\d+\.\d+)/.exec(text)?.[1] ?? 'unknown'
  // Debian builds Prometheus without `consul_sd`.
  const isUnfit = name === 'prometheus' && text.includes('debian')
  return said === undefined || isUnfit ? undefined : { path, version }
}

async function install(name: ProgramName, prefix: string): Promise<void> {
  const wanted = `${name}=${PROGRAMS[name].version}`
  const args = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', wanted]
  await promisify(execFile)('micromamba', args).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
}
