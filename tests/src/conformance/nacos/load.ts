/**
 * Calls a URL about 40 times a second, without retries, and prints the status and the body of each
 * answer.
 *
 * @module
 */

import { setTimeout } from 'node:timers/promises'

const CALLERS = 4
const PAUSE_MS = 100
const TIMEOUT_MS = 30_000

async function call(url: string): Promise<string> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) })
  return `${answer.status} ${await answer.text()}`
}

async function keepCalling(url: string): Promise<never> {
  for (;;) {
    process.stdout.write(`${await call(url).catch(String)}\n`)
    await setTimeout(PAUSE_MS)
  }
}

await Promise.all(Array.from({ length: CALLERS }, () => keepCalling(process.argv[2] ?? '')))
