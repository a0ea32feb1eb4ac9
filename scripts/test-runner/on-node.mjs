// @ts-check
/**
 * `node scripts/test-runner/on-node.mjs node-22 ARGUMENTS` runs the tests of a theme on that version of Node.js.
 *
 * @module
 */
import { spawnSync } from 'node:child_process'
import { nodeOf } from '../programs/node-versions.mjs'

const [name = '', ...args] = process.argv.slice(2)
// Without the name of a run, the runner takes every file that it is given, in its short form.
const env = { ...process.env, TEST_RUN: undefined }
const { status, error } = spawnSync(nodeOf(name), args, { env, stdio: 'inherit' })
if (error) process.stderr.write(`${error.message}; run "node scripts/setup.mjs ${name}".\n`)
process.exitCode = status ?? 1
