/**
 * Part of `npm run docs`: writes the tables and the chart of the manual from the results file.
 *
 * @module
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { renderFigures } from './pages.ts'
import { readResults } from './results.ts'

const files = renderFigures(readResults(), (file) => readFileSync(join(ROOT, file), 'utf8'))
for (const [file, content] of files) {
  writeFileSync(join(ROOT, file), content)
  console.log(`wrote ${file}`)
}
