/**
 * The plain manifest for Kubernetes, which is the chart with its defaults.
 *
 * Its header has a hash of the chart and of its own text. So a test without Helm notices a change of
 * either.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const DEPLOY = fileURLToPath(new URL('../../deploy/', import.meta.url))
export const CHART = join(DEPLOY, 'helm/rollcall')
export const MANIFEST = join(DEPLOY, 'kubernetes/rollcall.yaml')
const HEADER = `# Three nodes, in any namespace. Enter your image below. The manual has the commands that create the
# ConfigMap "rollcall" and the Secrets "rollcall-cluster" and "rollcall-tls". Every node serves that
# page at /ui/manual/docs/operate/containers.html.
#
# "npm run chart" generates this file from helm/rollcall.`

/** `helm`: the path of the program. */
export async function renderManifest(helm: string): Promise<string> {
  const image = '--set=image.repository=registry.example.org/rollcall'
  const { stdout } = await promisify(execFile)(helm, ['template', 'rollcall', CHART, image])
  // Releases of Helm differ in their empty lines.
  return withHeader(stdout.replaceAll(/^(?:# Source: .*| {2}namespace: .*|)\n/gm, ''))
}

/** Replaces the lines before the first object with the header that fits the chart of today. */
export function withHeader(manifest: string): string {
  const objects = manifest.slice(manifest.indexOf('---\n'))
  const hash = createHash('sha256').update(objects)
  for (const file of readdirSync(CHART, { recursive: true, encoding: 'utf8' }).sort()) {
    const path = join(CHART, file)
    // The manifest has no alerts.
    if (statSync(path).isFile() && !file.startsWith('files'))
      hash.update(`${file}\0`).update(readFileSync(path))
  }
  return `${HEADER} Hash of both: ${hash.digest('hex').slice(0, 16)}\n${objects}`
}
