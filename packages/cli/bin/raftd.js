#!/usr/bin/env node
// The `raftd` command, for users who start nodes with the command line of the original raftd.
import { fileURLToPath } from 'node:url'

// `rollcall.js` may start the process again with these arguments.
process.argv.splice(1, 1, fileURLToPath(new URL('rollcall.js', import.meta.url)), 'raftd')
await import('./rollcall.js')
