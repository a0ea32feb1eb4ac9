import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { chromium, type Browser } from 'playwright-core'
import { ROOT } from '../run-step.mjs'

/** Starts the Chromium of `CHROMIUM`, or else that of `npm run chromium`. It reaches only this machine. */
export function launchChromium(): Promise<Browser> {
  const executablePath = process.env['CHROMIUM'] ?? join(ROOT, '.cache/debian/chromium/chromium')
  if (!existsSync(executablePath)) {
    throw new Error(
      `${executablePath} does not exist; run "npm run chromium", or set CHROMIUM to the path of that browser.`,
    )
  }
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--no-proxy-server',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ]
  return chromium.launch({ executablePath, args })
}
