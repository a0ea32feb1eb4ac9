/**
 * `npm run chart`: copies the alerts into the chart, and writes the plain manifest.
 *
 * Helm reads no file outside a chart, and npm packs no symbolic link, so the chart needs that copy.
 *
 * @module
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '../programs/conda.ts'
import { CHART, MANIFEST, renderManifest } from './manifest.ts'

const alerts = readFileSync(join(CHART, '../../prometheus/alerts.yaml'), 'utf8')
const origin = '# "npm run chart" copies this file from deploy/prometheus. Change it there.\n'
writeFileSync(join(CHART, 'files/alerts.yaml'), origin + alerts)
writeFileSync(MANIFEST, await renderManifest((await findProgram('helm')).path))
console.log('wrote deploy/helm/rollcall/files/alerts.yaml and deploy/kubernetes/rollcall.yaml')
