import { chromium, type Browser } from 'playwright-core'
import { findChromium } from './chromium.mjs'

/** Returns the path of the browser. Throws with advice if there is none. */
export function chromiumPath(): string {
  const path = findChromium()
  if (path !== undefined) return path
  throw new Error('Chromium is missing; run "node scripts/setup.mjs chromium" first.')
}

/** Starts a Chromium that reaches only this machine. */
export function launchChromium(executablePath = chromiumPath()): Promise<Browser> {
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--no-proxy-server',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ]
  return chromium.launch({ executablePath, args })
}
