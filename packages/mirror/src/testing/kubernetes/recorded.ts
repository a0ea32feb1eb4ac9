/**
 * Reads the answers in this folder, which were recorded from the API server of Kubernetes 1.34.3.
 *
 * @module
 */

import { readFileSync } from 'node:fs'

export function recorded(name: string): string {
  return readFileSync(new URL(name, import.meta.url), 'utf8')
}

export function recordedItems<Item>(...names: readonly string[]): Item[] {
  return names.flatMap((name) => (JSON.parse(recorded(`${name}.json`)) as { items: Item[] }).items)
}
