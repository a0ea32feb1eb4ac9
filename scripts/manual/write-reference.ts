/**
 * `npm run docs`: writes the reference documents, and the other files that are generated from code.
 *
 * The tests of each renderer fail if a committed document differs.
 *
 * @module
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { renderCommandReference } from '../../packages/cli/src/help/command-reference.ts'
import { renderConfigReference } from '../../packages/server/src/config/config-reference.ts'
import { renderMetricsReference } from '../../packages/server/src/telemetry/metrics/reference.ts'
import { renderEtcdMessages } from '../../packages/server/src/engines/etcd/client/render-messages.ts'
import { renderHttpReference } from '../http-reference/render.ts'

const FOLDER = new URL('../../', import.meta.url)
const HTTP = 'docs/reference/http.md'

const DOCUMENTS: Readonly<Record<string, () => string>> = {
  'docs/reference/commands.md': renderCommandReference,
  'docs/reference/config.md': renderConfigReference,
  [HTTP]: () => renderHttpReference(readFileSync(new URL(HTTP, FOLDER), 'utf8')),
  'docs/reference/metrics.md': renderMetricsReference,
  'packages/server/src/engines/etcd/client/messages.ts': renderEtcdMessages,
}

for (const [name, render] of Object.entries(DOCUMENTS)) {
  writeFileSync(fileURLToPath(new URL(name, FOLDER)), render())
  console.log(`wrote ${name}`)
}
