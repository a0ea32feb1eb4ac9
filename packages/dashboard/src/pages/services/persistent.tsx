/**
 * The form that registers an instance without heartbeats.
 *
 * @module
 */

import { storedName, originalName } from '@rollcall/protocol'
import { hasCode } from '@rollcall/client/browser'
import type { ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { status } from '../../live/roll.ts'
import { api } from '../../live/connection.ts'
import { Action } from '../../parts/action.tsx'
import { to } from '../../parts/route.ts'

export function RegisterPersistent({
  env,
  service,
}: {
  readonly env: string
  readonly service?: string
}): ReactNode {
  return (
    <Action
      needs={
        service === undefined
          ? writing('services', '', { env, below: 'some' })
          : writing('services', service, { env })
      }
      label="Add a persistent instance"
      effect={`The instance stays in the env ${originalName(env)} until you cancel it. It sends no heartbeats. A node checks its address with tcp, http:/PATH, https:/PATH or grpc.`}
      fields={[
        { label: 'Service', value: originalName(service ?? ''), example: 'db', isRequired: true },
        { label: 'Id', example: 'db-1', isRequired: true },
        { label: 'Address', example: 'tcp://10.0.0.7:5432', isRequired: true },
        { label: 'Machine (optional)', example: 'its hostname' },
        { label: 'Check (optional)', value: 'tcp' },
        { label: 'Seconds between checks', kind: 'number', value: 10 },
      ]}
      run={(...values) =>
        register(
          env,
          values.map((value) => value.trim()),
        )
      }
    />
  )
}

async function register(env: string, values: readonly string[]): Promise<string> {
  const [name = '', typedId = '', address = '', hostname, target, seconds] = values
  const [service, id] = [storedName(name), storedName(typedId)]
  const at = { env, service, id, ...(status.value && { zone: status.value.zone }) }
  const existing = await api()
    .instance(at)
    .catch((error: unknown) => {
      if (!hasCode(error, 'instance_not_found')) throw error
    })
  if (existing)
    throw new Error(
      `${service} already has an instance ${id}. Choose another id, or cancel that instance first.`,
    )
  await api().register(at, {
    persistent: true,
    addresses: [address],
    ...(hostname && { hostname }),
    ...(target && { checks: [{ target, intervalMs: 1_000 * Number(seconds) }] }),
  })
  location.assign(to('service', { env, service }))
  return `Registered ${typedId} of ${name}.`
}
