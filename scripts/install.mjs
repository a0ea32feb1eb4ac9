// @ts-check
/**
 * Installs the packages for a command that needs no current build.
 *
 * @module
 */
import { StepFailure } from './processes/run-step.mjs'
import { lockSetup } from './processes/setup-lock.mjs'
import { installPackages } from './setup.mjs'

process.on('exit', lockSetup())
try {
  installPackages()
} catch (error) {
  if (!(error instanceof StepFailure)) throw error
  process.exitCode = 1
}
