/**
 * Requests of bilibili's discovery, and its recorded answers.
 *
 * @module
 */

import { expect } from 'vitest'
import { call } from './http.ts'
import type { Server } from './spawn-server.ts'

/** How long a poll of bilibili's discovery waits. */
export const POLL_MS = 30_000
export const OK = '{"code":0,"message":"0","ttl":1}'

export async function ask(server: Server, method: 'GET' | 'POST', path: string): Promise<string> {
  const { status, text } = await call(`${server.url}/discovery/${path}`, {
    method,
    waitMs: POLL_MS,
  })
  expect([path, status]).toEqual([path, 200])
  return text
}

/** The app's time from the raw text, since it has more digits than a number can hold. */
export function latestOf(text: string): string {
  return /"latest_timestamp":(\d+)\}/.exec(text)?.[1] ?? ''
}

export const REGISTER =
  'register?zone=z&env=e&appid=a&hostname=h&status=1&addrs=http%3A%2F%2F1.1.1.1%3A80'
export const polls = (since: string) =>
  `polls?env=e&hostname=c&appid=a&appid=b&latest_timestamp=${since}&latest_timestamp=0`
