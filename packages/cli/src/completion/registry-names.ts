/**
 * Asks the registry for the names of services, instances, keys, namespaces and groups.
 *
 * @module
 */

import type { RollcallClient } from '@rollcall/client'
import { isRegistryError, LIMITS, present, storedName } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { connect } from '../client-options.ts'
import type { Context } from '../context.ts'
import type { NameKind, NameQuery } from './candidates.ts'

/** The timeout for a lookup. It is short, because the shell accepts no input while it waits. */
const WITHIN_MS = 1_000
/** Pages of keys and groups are read until they have this many entries. */
const ENTRIES_MAX = 10_000

type Lookup = (client: RollcallClient, query: NameQuery) => Promise<readonly string[]>

const LOOKUPS: Readonly<Record<NameKind, Lookup>> = {
  async service(client, { prefix }) {
    const { services } = await client.services({ limit: LIMITS.pageMax, ...(prefix && { prefix }) })
    return services.map(({ service }) => service)
  },
  async instance(client, { operands: [service = ''] }) {
    return (await client.service(storedName(service)))?.instances.map(({ id }) => id) ?? []
  },
  // Like files, keys complete up to their next slash.
  key: (client, { prefix }) =>
    namesOf(client.kv.every({ keysOnly: true, ...(prefix && { prefix }) }), ({ key }) => {
      return key.slice(0, key.indexOf('/', prefix.length) + 1 || undefined)
    }),
  async namespace(client, { prefix }) {
    const parent = prefix.slice(0, prefix.lastIndexOf('/') + 1)
    const found = await client.namespaces.get(parent.replaceAll(/^\/|\/$/g, ''), { depth: 1 })
    return (
      found?.children.map(({ name, kind }) => `${parent}${name}${kind === 'leaf' ? '' : '/'}`) ?? []
    )
  },
  group: (client) => namesOf(client.groups.every(), ({ name }) => name),
}

/** Returns no names if the registry rejects the request, or does not answer in time. */
export async function registryNames(
  query: NameQuery,
  context: Context,
): Promise<readonly string[]> {
  const { server, token, tokenFile, ca, clientCert, clientKey, env, zone } = query.values
  const flags = present({ server, token, tokenFile, ca, clientCert, clientKey, env, zone })
  try {
    await using connection = await connect(flags, context)
    const cancel = systemClock.after(WITHIN_MS, () => void connection.client.close())
    return [...new Set(await LOOKUPS[query.kind](connection.client, query).finally(cancel))]
  } catch (error) {
    if (isRegistryError(error)) return []
    throw error
  }
}

async function namesOf<Entry>(
  entries: AsyncIterable<Entry>,
  nameOf: (entry: Entry) => string,
): Promise<readonly string[]> {
  const names: string[] = []
  for await (const entry of entries) if (names.push(nameOf(entry)) === ENTRIES_MAX) break
  return names
}
