/**
 * The form that registers an instance without heartbeats.
 *
 * @module
 */

import { storedName, originalName, unlessCode } from '@rollcall/protocol'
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
      run={(values) => register(env, values)}
    />
  )
}

async function register(env: string, values: readonly string[]): Promise<string> {
  const [name = '', typedId = '', address = '', hostname, target, seconds] = values.map((value) =>
    value.trim(),
  )
  const service = storedName(name)
  const id = storedName(typedId)
  const at = { env, service, id, ...(status.value && { zone: status.value.zone }) }
  if (await unlessCode('instance_not_found', () => api().instance(at)))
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
