#!/usr/bin/env node
// Checked in, so that npm can link it before anything is built.
import { existsSync } from 'node:fs'
import * as module from 'node:module'
import { setClientOptions, setNodeOptions } from './v8-options.js'

const built = new URL('../../../dist/main.js', import.meta.url)
if (existsSync(built)) {
  if (mayRunNode(process.argv.slice(2))) setNodeOptions()
  else setClientOptions()
  // Node.js 22 and later keep the compiled code, so that the next command starts faster.
  const { enableCompileCache } = /** @type {{ enableCompileCache?: () => void }} */ (module)
  enableCompileCache?.()
  await import(built.href)
} else {
  process.stderr.write('rollcall is not built yet; run "npm run build" first.\n')
  process.exitCode = 1
}

/**
 * Looks at the first word that cannot be an option or its value; the default command is `start`.
 *
 * @param {readonly string[]} args
 */
function mayRunNode(args) {
  const isValue = (/** @type {number} */ index) => /^-[^=]*$/.test(args[index - 1] ?? '')
  const command = args.find((word, index) => !word.startsWith('-') && !isValue(index))
  return ['start', 'server', 'raftd'].includes(command ?? 'start')
}
