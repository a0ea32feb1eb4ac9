// @ts-check
/**
 * `npm run site`: writes the manual as a static site to `dist-site/`.
 *
 * @module
 */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { writeSite } from './manual/write-manual.mjs'
import { ROOT } from './processes/run-step.mjs'

const SITE = join(ROOT, 'dist-site')

rmSync(SITE, { recursive: true, force: true })
await writeSite(join(ROOT, 'dist/ui'), SITE)
process.stdout.write(`Wrote ${SITE}. A web server can serve it below any path.\n`)
