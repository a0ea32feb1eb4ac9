/**
 * `npm run package` writes the packages for this machine's processor, and their checksums.
 *
 * @module
 */

import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { StepFailure } from '../processes/run-step.mjs'
import { THIS_MACHINE } from '../programs/machine.mjs'
import { setUp, setUpPrograms } from '../setup.mjs'
import { writeArchive, writeChecksums } from './archives.ts'
import { addEtcd, assembleCommand, MANIFEST } from './contents.ts'
import { COMMAND_EDITION, SERVER_EDITION, type Build, type Edition } from './editions.ts'
import { parseOptions, type Options } from './options.ts'
import { missingTools, PackagingError, PROGRAMS } from './tools.ts'

try {
  main(parseOptions(process.argv.slice(2)))
} catch (error) {
  if (error instanceof PackagingError) console.error(error.message)
  else if (!(error instanceof StepFailure)) throw error
  process.exitCode = 1
}

function main(options: Options): void {
  const architecture = ownArchitecture()
  const missing = missingTools(THIS_MACHINE)
  if (missing.length > 0) throw new PackagingError(missing.join('\n'))
  setUpPrograms(PROGRAMS)
  setUp()
  const work = mkdtempSync(join(tmpdir(), 'rollcall-package-'))
  try {
    writePackages(join(work, 'contents'), architecture, options)
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

function ownArchitecture(): Build['architecture'] {
  const { platform, arch } = process
  if (platform === 'linux' && (arch === 'x64' || arch === 'arm64')) return arch
  throw new PackagingError(
    `The packages contain programs of the machine that builds them, which is ${platform} on ${arch}. Build them on Linux on x64 or arm64, or use "npm pack".`,
  )
}

function writePackages(
  folder: string,
  architecture: Build['architecture'],
  options: Options,
): void {
  const { formats, revision, maintainer } = options
  const out = resolve(options.out)
  mkdirSync(out, { recursive: true })
  const glibc = assembleCommand(folder)
  const write = (edition: Edition): string[] =>
    formats.map((format) => {
      const build = {
        edition,
        version: MANIFEST.version,
        revision,
        maintainer,
        architecture,
        glibc,
        folder,
      }
      const file = writeArchive(build, format, out)
      console.log(`${file} (${Math.round(statSync(file).size / 2 ** 20)} MiB)`)
      return file
    })
  const withoutEtcd = write(COMMAND_EDITION)
  addEtcd(folder)
  writeChecksums([...withoutEtcd, ...write(SERVER_EDITION)], out)
  console.log(`The checksums are in SHA256SUMS. The packages need glibc ${glibc} or later.`)
}
