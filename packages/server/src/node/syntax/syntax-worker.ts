/**
 * The entry point of the thread that parses values; see `syntax-checks.ts`.
 *
 * @module
 */

import { parentPort } from 'node:worker_threads'
import type { CheckedValue } from '../../catalog/index.ts'
import { firstRefusal } from './first-refusal.ts'

parentPort?.on('message', (values: readonly CheckedValue[]) => {
  parentPort?.postMessage(firstRefusal(values), [])
})
