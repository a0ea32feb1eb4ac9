/**
 * The buttons that lead to an import, and export resources.
 *
 * @module
 */

import type { ReactNode } from 'react'
import type { Format } from '@rollcall/inventory'
import { useMay, writing } from '../../live/identity.ts'
import { ask } from '../../parts/action.tsx'
import { saveFile } from '../../parts/dom.ts'
import { Progress } from '../../parts/page.tsx'
import { to } from '../../parts/route.ts'
import { count, size } from '../../parts/text.tsx'

const FORMATS: ReadonlyMap<string, readonly [Format | 'ansible', ending: string]> = new Map([
  ['CSV', ['csv', 'csv']],
  ['TSV', ['tsv', 'tsv']],
  ['JSON', ['json', 'json']],
  ['JSON Lines', ['jsonl', 'jsonl']],
  ['YAML', ['yaml', 'yaml']],
  ['Ansible inventory', ['ansible', 'ansible.yaml']],
] as const)

/**
 * The Import and Export buttons. `types` lists the types that can be exported. The first type is
 * the default for both export and import.
 */
export function Transfer({
  ns,
  types,
}: {
  readonly ns: string
  readonly types: readonly string[]
}): ReactNode {
  const mayImport = useMay()(writing('namespaces', ns, { below: 'some' }))
  return (
    <>
      {mayImport && (
        <button onClick={() => location.assign(to('import', { ns, type: types[0] ?? '' }))}>
          Import
        </button>
      )}
      {types.length > 0 && <button onClick={() => askToExport(ns, types)}>Export</button>}
    </>
  )
}

function askToExport(ns: string, types: readonly string[]): void {
  ask(
    {
      label: 'Export',
      effect: `This downloads the resources of one type in ${ns || 'the whole tree'} that you may read.`,
      fields: [
        { label: 'Type', kind: types },
        { label: 'Format', kind: [...FORMATS.keys()] },
      ],
      progress: <Progress>Reading the resources</Progress>,
      async run([type = '', chosen = '']) {
        const [format, ending] = FORMATS.get(chosen) ?? ['csv', 'csv']
        const { exportResources } = await import('./with-inventory.ts')
        const { file, count: sum } = await exportResources({ type, ns }, format)
        saveFile(file, `${[type, ...ns.split('/')].filter(Boolean).join('-')}.${ending}`)
        return `Exported ${count(sum, 'resource')} (${size(file.size)}).`
      },
    },
    { savesNothing: true },
  )
}
