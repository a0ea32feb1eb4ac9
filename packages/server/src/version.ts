import { readFileSync } from 'node:fs'

/** It is one folder up in the source and in the build, and an upgrade may replace it later. */
const MANIFEST = readFileSync(new URL('../package.json', import.meta.url), 'utf8')

export const SERVER_VERSION: string = (JSON.parse(MANIFEST) as { version: string }).version
