/**
 * Describes a deb or an rpm to nFPM.
 *
 * The folders for the configuration, the data and the backups are no part of a package. A script
 * creates them, so that no removal or purge deletes them.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'
import { COMMANDS } from './contents.ts'
import {
  ARCHITECTURES,
  COMMAND_EDITION,
  SERVER_EDITION,
  type Build,
  type Edition,
} from './editions.ts'

/** The scripts in `system/`, by nFPM's names. */
export const SCRIPTS = ['preinstall', 'postinstall', 'preremove', 'postremove'] as const

/** The compressed changelogs of Rollcall and of the deb, by the names that Debian requires. */
export const CHANGELOGS = { own: 'changelog.gz', deb: 'changelog.Debian.gz' } as const

const SYSTEM_FILES = join(ROOT, 'scripts/package/system')
const INSTALLED = '/usr/lib/rollcall'
const READABLE = { mode: 0o644 }

/** Returns the text of a script, in which `$UNITS` are the units of the edition. */
export function scriptOf(name: (typeof SCRIPTS)[number], { units }: Edition): string {
  const body = readFileSync(join(SYSTEM_FILES, `${name}.sh`), 'utf8')
  return `#!/bin/sh\nset -e\nUNITS='${units.join(' ')}'\n\n${body}`
}

/** Returns the configuration for both formats. The folder `scripts` has the files of `SCRIPTS` and `CHANGELOGS`. */
export function nfpmConfig(build: Build, scripts: string): object {
  const { edition, version, revision, architecture, glibc } = build
  // Each package is complete, so that a machine needs only one file. Both have the same paths.
  const other = (edition === SERVER_EDITION ? COMMAND_EDITION : SERVER_EDITION).name
  return {
    name: edition.name,
    description: edition.description.join('\n'),
    version,
    release: revision,
    arch: ARCHITECTURES[architecture].deb,
    section: 'net',
    maintainer: build.maintainer,
    license: 'Apache-2.0',
    contents: contentsOf(build, scripts),
    scripts: Object.fromEntries(SCRIPTS.map((name) => [name, join(scripts, name)])),
    deb: { compression: 'zstd' },
    rpm: { compression: 'zstd', buildhost: 'localhost' },
    overrides: {
      // apt would resolve a conflict by removing a running node, so `preinstall.sh` refuses instead.
      deb: { depends: [`libc6 (>= ${glibc})`, 'passwd'] },
      rpm: {
        conflicts: [other],
        depends: [`libc.so.6(GLIBC_${glibc})(64bit)`, '/bin/sh', '/usr/sbin/useradd'],
      },
    },
  }
}

function contentsOf({ edition, folder }: Build, scripts: string): object[] {
  return [
    { src: folder, dst: INSTALLED, type: 'tree' },
    ...COMMANDS.map((name) => ({
      src: `../lib/rollcall/bin/${name}`,
      dst: `/usr/bin/${name}`,
      type: 'symlink',
    })),
    ...edition.units.map((unit) => ({
      src: join(folder, `deploy/systemd/${unit}.service`),
      dst: `/usr/lib/systemd/system/${unit}.service`,
    })),
    { dst: `/usr/share/doc/${edition.name}`, type: 'dir' },
    { src: join(folder, 'LICENSE'), dst: `/usr/share/doc/${edition.name}/copyright` },
    ...Object.values(CHANGELOGS).map((name) => ({
      src: join(scripts, name),
      dst: `/usr/share/doc/${edition.name}/${name}`,
      file_info: READABLE,
      ...(name === CHANGELOGS.deb && { packager: 'deb' }),
    })),
    {
      src: join(SYSTEM_FILES, 'needrestart.conf'),
      dst: `/etc/needrestart/conf.d/${edition.name}.conf`,
      type: 'config|noreplace',
      file_info: READABLE,
    },
  ]
}
