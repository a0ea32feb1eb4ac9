#!/usr/bin/env node
// The command `raftd`, for those who start nodes as the original does.
import { fileURLToPath } from 'node:url'

// `rollcall.js` may start the process again with these arguments.
process.argv.splice(1, 1, fileURLToPath(new URL('rollcall.js', import.meta.url)), 'raftd')
await import('./rollcall.js')
