/**
 * Runs before each test file. It gives all properties the seed of the run, which a failure prints.
 *
 * @module
 */

import { testSeed } from '@rollcall/runtime/testing'
import fc from 'fast-check'

fc.configureGlobal({ seed: testSeed() })
