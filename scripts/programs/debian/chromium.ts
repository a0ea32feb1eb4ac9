/**
 * `npm run chromium`: downloads Debian's Chromium into `.cache/debian/chromium`, with the libraries that
 * this machine lacks, for the tests of the dashboard.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ROOT } from '../../processes/run-step.mjs'
import { Apt, ownSources } from './apt.ts'

const FOLDER = join(ROOT, '.cache', 'debian', 'chromium')
/** Written last, so that the next run repeats an interrupted one. */
const COMMAND = join(FOLDER, 'chromium')

const SCRIPT = `#!/bin/sh
here=$(dirname "$0")
lib=lib/$(uname -m)-linux-gnu
export LD_LIBRARY_PATH="$here/$lib:$here/usr/$lib:$here/usr/$lib/pulseaudio" FONTCONFIG_FILE="$here/fonts.conf"
exec "$here/usr/lib/chromium/chromium" "$@"
`
const FONTS = `<fontconfig>
  <dir prefix="relative">usr/share/fonts</dir>
  <cachedir prefix="xdg">fontconfig</cachedir>
  <alias><family>monospace</family><prefer><family>DejaVu Sans Mono</family></prefer></alias>
</fontconfig>
`

if (!existsSync(COMMAND)) {
  await rm(FOLDER, { recursive: true, force: true })
  await mkdir(FOLDER, { recursive: true })
  const apt = await Apt.open(join(FOLDER, 'apt'), (await ownSources()).own)
  await apt.unpack(await apt.missing(['chromium', 'chromium-common', 'fonts-dejavu-core']), FOLDER)
  await rm(join(FOLDER, 'apt'), { recursive: true })
  await writeFile(join(FOLDER, 'fonts.conf'), FONTS)
  await writeFile(COMMAND, SCRIPT, { mode: 0o755 })
}
