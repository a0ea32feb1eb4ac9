/**
 * The messages between a driver and the run that started it, from the side of the driver.
 *
 * @module
 */

import { createInterface } from 'node:readline'

/** Returns the input from the run. */
export function input(): unknown {
  return JSON.parse(process.argv[2] ?? '{}')
}

/** Sends a report with a name. */
export function report(name: string, value: unknown): void {
  process.stdout.write(`${JSON.stringify([name, value])}\n`)
}

const words: string[] = []
const waiting = new Map<string, () => void>()

/** Waits for a command of the run. */
export async function command(word: string): Promise<void> {
  if (!words.includes(word)) {
    await new Promise<void>((resolve) => {
      waiting.set(word, resolve)
    })
  }
}

/** Starts to read commands. Exits when the run has ended. */
export function listen(): void {
  const lines = createInterface({ input: process.stdin })
  lines.on('line', (line) => {
    words.push(line)
    waiting.get(line)?.()
  })
  lines.on('close', () => process.exit(0))
}

/** Returns each command until the run has ended, for a driver that does not `listen`. */
export function commands(): AsyncIterable<string> {
  return createInterface({ input: process.stdin })
}
