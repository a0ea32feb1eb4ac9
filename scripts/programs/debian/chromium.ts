/**
 * `npm run chromium`: downloads Debian's headless Chromium into `.cache/debian`, with the libraries
 * that this machine lacks, for the tests of the dashboard.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { downloadedChromium } from '../chromium.mjs'
import { Apt, ownSources } from './apt.ts'

/** Written last, so that the next run repeats an interrupted one. */
const COMMAND = downloadedChromium()
const FOLDER = dirname(COMMAND)
const PACKAGES = ['chromium-headless-shell', 'chromium-common', 'fonts-dejavu-core']

const SCRIPT = `#!/bin/sh
here=$(dirname "$0")
lib=lib/$(uname -m)-linux-gnu
export LD_LIBRARY_PATH="$here/$lib:$here/usr/$lib:$here/usr/$lib/pulseaudio" FONTCONFIG_FILE="$here/fonts.conf"
exec "$here/usr/lib/chromium/chromium-headless-shell" "$@"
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
  const apt = await Apt.open(join(FOLDER, 'apt'), await ownSources())
  await apt.unpack(await apt.missing(PACKAGES), FOLDER)
  await rm(join(FOLDER, 'apt'), { recursive: true })
  await writeFile(join(FOLDER, 'fonts.conf'), FONTS)
  await writeFile(COMMAND, SCRIPT, { mode: 0o755 })
}
