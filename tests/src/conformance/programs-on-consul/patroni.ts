/**
 * Patroni, with a PostgreSQL of its own.
 *
 * @module
 */

import { dirname } from 'node:path'
import type { Child } from '@rollcall/runtime/testing'
import { findProgram } from '../../../../scripts/programs/conda.ts'
import { pythonPackage, run } from '../programs.ts'
import { REGISTRY, type Site } from './site.ts'

export const PATRONI_LOCK = 'service/shop-db/leader'

/** PostgreSQL refuses root. This changes the user's name, and leaves it the owner of its files. */
const AS_NOBODY = ['unshare', '--map-user=65534', '--map-group=65534']

export interface Patroni {
  readonly child: Child
  /** Of PostgreSQL. */
  readonly port: number
  /** Returns the role, state and timeline, and when PostgreSQL was started. */
  status(): Promise<object>
}

export async function startPatroni(site: Site, number: number): Promise<Patroni> {
  const PYTHONPATH = await pythonPackage('patroni[consul,psycopg2-binary]==4.1.5')
  const { path } = await findProgram('postgres')
  // The other programs of PostgreSQL need not be on the PATH.
  const postgres = await run(['sh', '-c', 'realpath "$(command -v "$0")"', path])
  const [name, port, api] = [`db${number}`, 5_430 + number, `127.0.0.1:${8_000 + number}`]
  const config = await site.file(`${name}.yaml`, {
    scope: 'shop-db',
    name,
    consul: { host: REGISTRY, register_service: true },
    restapi: { listen: api, connect_address: api },
    // With a short loop, its calls meet each restart. `ttl` and `retry_timeout` keep their defaults.
    bootstrap: { dcs: { loop_wait: 1 }, initdb: ['no-sync', { auth: 'trust' }] },
    postgresql: {
      listen: `127.0.0.1:${port}`,
      connect_address: `127.0.0.1:${port}`,
      data_dir: site.path(name),
      bin_dir: dirname(postgres),
      pgpass: site.path(`${name}.pgpass`),
      authentication: { superuser: { username: 'admin' }, replication: { username: 'copier' } },
      basebackup: { checkpoint: 'fast' },
      parameters: { unix_socket_directories: '', fsync: 'off' },
    },
    watchdog: { mode: 'off' },
  })
  const child = site.start([...AS_NOBODY, 'python3', '-m', 'patroni', config], { PYTHONPATH })
  const status = async (): Promise<object> => {
    const all = await site.json<Record<string, unknown>>(`http://${api}/patroni`)
    const { role, state, timeline, postmaster_start_time: startedAt } = all
    return { role, state, timeline, startedAt }
  }
  return { child, port, status }
}
