// @ts-check
/**
 * Builds the package for `npm pack`, `npm install` and an installation from git. Only `npm pack`
 * runs it without the packages that the build needs.
 *
 * @module
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT, StepFailure } from './processes/run-step.mjs'
import { lockSetup } from './processes/setup-lock.mjs'
import { COMPILER, build, installPackages } from './setup.mjs'

// `npm pack` prints the name of the archive, or JSON, on the same stdout.
process.stdout.write = process.stderr.write.bind(process.stderr)

process.on('exit', lockSetup())
try {
  // An installation runs this script again, and then finds the compiler.
  if (!existsSync(join(ROOT, COMPILER))) installPackages()
  build()
} catch (error) {
  if (!(error instanceof StepFailure)) throw error
  process.exitCode = 1
}
