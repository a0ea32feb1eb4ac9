import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { chromium, type Browser } from 'playwright-core'
import { ROOT } from '../processes/run-step.mjs'

/** Returns the Chromium of `CHROMIUM`, or else that of `npm run chromium`. */
export function chromiumPath(): string {
  const executablePath = process.env['CHROMIUM'] ?? join(ROOT, '.cache/debian/chromium/chromium')
  if (!existsSync(executablePath)) {
    throw new Error(
      `${executablePath} does not exist; run "npm run chromium", or set CHROMIUM to the path of that browser.`,
    )
  }
  return executablePath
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
