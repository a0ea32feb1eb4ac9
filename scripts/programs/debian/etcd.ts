/**
 * `npm run etcd`: downloads the etcd of two Debian suites into `.cache/debian/etcd`, where tests and
 * the nodes of a checkout find it. Skips those that exist. Arguments select the suites.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { ETCD_SOURCES } from '../etcd.mjs'
import { CACHE } from '../paths.ts'
import { Apt, debianSource } from './apt.ts'

const SUITES = Object.values(ETCD_SOURCES).flatMap((source) =>
  'suite' in source ? source.suite : [],
)
const FOLDER = join(CACHE, 'debian', 'etcd')

const selected = process.argv.slice(2)
for (const suite of SUITES.filter((one) => selected.length === 0 || selected.includes(one))) {
  const into = join(FOLDER, suite)
  if (existsSync(join(into, 'usr', 'bin', 'etcd'))) continue
  console.log(`downloading the etcd of ${suite} with apt into .cache/debian (nothing is installed)`)
  await download(suite, into)
}

async function download(suite: string, into: string): Promise<void> {
  const fresh = `${into}.new`
  await rm(fresh, { recursive: true, force: true })
  const apt = await Apt.open(join(fresh, 'apt'), [await debianSource(suite)])
  await apt.unpack(['etcd-server'], fresh)
  await rm(join(fresh, 'apt'), { recursive: true })
  await rm(into, { recursive: true, force: true })
  await rename(fresh, into)
}
