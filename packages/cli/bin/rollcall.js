#!/usr/bin/env node
// Checked in, so that npm can link it before anything is built.
import { existsSync } from 'node:fs'
import * as module from 'node:module'
import { isatty } from 'node:tty'
import { setClientOptions, setNodeOptions } from './v8-options.js'

const built = new URL('../../../dist/main.js', import.meta.url)
if (existsSync(built)) {
  const command = commandIn(process.argv.slice(2))
  const mayRunNode = ['start', 'server', 'raftd'].includes(command)
  if (mayRunNode) setNodeOptions()
  else setClientOptions(command)
  // A service manager may ask for a reload while the code loads. The files are read after that anyway.
  if ((mayRunNode || command === 'agent') && !isatty(2)) process.on('SIGHUP', () => {})
  // Node.js 22 and later keep the compiled code, so that the next command starts faster.
  const { enableCompileCache } = /** @type {{ enableCompileCache?: () => void }} */ (module)
  enableCompileCache?.()
  await import(built.href)
} else {
  process.stderr.write('rollcall is not built yet; run "npm run build" first.\n')
  process.exitCode = 1
}

/**
 * Returns the first word that cannot be an option or its value; the default command is `start`.
 *
 * @param {readonly string[]} args
 */
function commandIn(args) {
  const isValue = (/** @type {number} */ index) => /^-[^=]*$/.test(args[index - 1] ?? '')
  return args.find((word, index) => !word.startsWith('-') && !isValue(index)) ?? 'start'
}
