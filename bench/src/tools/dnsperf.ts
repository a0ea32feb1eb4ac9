/**
 * dnsperf from Debian, which apt unpacks into `.cache/debian`, on its own core.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Child } from '@rollcall/runtime/testing'
import { cachedFolder } from '../../../scripts/programs/cached-folder.ts'
import { Apt, ownSources } from '../../../scripts/programs/debian/apt.ts'
import { CONNECTIONS } from '../suite/measures.ts'
import { DRIVER_CORE } from '../suite/scenario.ts'
import { CACHE } from '../../../scripts/programs/paths.ts'

/** A run fails if it loses a greater share of its queries. */
const LOST_MAX = 0.001

export interface DnsLoad {
  readonly port: number
  /** Has a name and a type in each line. */
  readonly file: string
  readonly seconds: number
}

/** Returns the queries a second. Rejects unless they were answered with NOERROR. */
export async function runDnsperf({ port, file, seconds }: DnsLoad): Promise<number> {
  const folder = await cachedFolder('debian/dnsperf', download)
  const lib = join(folder, 'usr/lib')
  const folders = existsSync(lib) ? await readdir(lib) : []
  // Over UDP, with EDNS, from 8 sockets.
  const options = `-s 127.0.0.1 -p ${port} -l ${seconds} -q ${CONNECTIONS} -c 8 -e`
  await using child = new Child({
    program: join(folder, 'usr/bin/dnsperf'),
    args: [...options.split(' '), '-d', file],
    env: { LD_LIBRARY_PATH: folders.map((name) => join(lib, name)).join(':') },
    core: DRIVER_CORE,
  })
  await child.succeed()
  const text = child.stdout.join('\n')
  const figure = (before: string): number =>
    Number(new RegExp(`${before} +([\\d.]+)`).exec(text)?.[1])
  const isSound =
    figure('NOERROR') === figure('Queries completed:') &&
    figure('Queries lost:') <= LOST_MAX * figure('Queries sent:')
  if (!isSound) throw new Error(`Queries of dnsperf failed:\n${text}`)
  return figure('Queries per second:')
}

async function download(fresh: string): Promise<void> {
  const apt = await Apt.open(join(CACHE, 'debian', 'own'), await ownSources())
  await apt.unpack([...new Set(['dnsperf', ...(await apt.missing(['dnsperf']))])], fresh)
}
