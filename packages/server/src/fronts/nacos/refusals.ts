/**
 * The parts of Nacos that Rollcall does not have.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import { refusal } from '../../http/problem.ts'

const SENTENCES = {
  console:
    'Rollcall does not have this part of the Nacos console and administration APIs. Use the dashboard at /ui/, or the rollcall command.',
  threshold:
    'Rollcall has no protectThreshold, and never lists an unhealthy instance as healthy. Set it to 0.',
  selector:
    'Rollcall has no selector for a service. Omit it, and choose instances by their cluster.',
  gray: 'Rollcall has no gray releases of configurations. Publish for all clients, or use another namespace.',
  fuzzy: 'Rollcall has no fuzzy watches. Subscribe to each service or configuration by its name.',
  locks:
    'Rollcall does not support Nacos locks. Use the native locks, for example with "rollcall lock".',
  ai: 'Rollcall has no AI registry. Register an MCP server or an agent as an ordinary service.',
} as const

type Part = keyof typeof SENTENCES

/** Maps paths to unsupported features. The first match wins. */
const PATHS: readonly (readonly [RegExp, Part])[] = [
  [/^\/nacos\/v\d[^?]*\/(?:ai|mcp|a2a)\b/, 'ai'],
  [/^\/nacos\/v\d[^?]*\/(?:beta|gray)\b/, 'gray'],
  [/^\/nacos\/v\d[^?]*\/locks?\b/, 'locks'],
  [/^\/nacos\/v\d\/(?:admin|auth|console|core|cmdb|cs|ns)\//, 'console'],
]

export function notOffered(part: Part): RegistryError {
  return refusal('route_not_found', SENTENCES[part], { notOffered: part })
}

export function isNotOffered({ details }: RegistryError): boolean {
  return 'notOffered' in details
}

/** Returns the error for a URL without a route. */
export function refusalAt(url: string): RegistryError {
  const [, part] = PATHS.find(([path]) => path.test(url)) ?? []
  const message = 'Nacos has no such path. Give a client only the host and the port of a node.'
  return part ? notOffered(part) : refusal('route_not_found', message)
}
