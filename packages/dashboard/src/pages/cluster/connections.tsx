/**
 * The matrix of who reaches whom: a row for each connecting node, and a column for each target.
 *
 * @module
 */

import type { ClusterDiagnosis } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { connectionRows, type ConnectionCell, type ConnectionRow } from '../../model/connections.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'

export function Connections({ observations }: Pick<ClusterDiagnosis, 'observations'>): ReactNode {
  const rows = connectionRows(observations)
  if (rows.length < 2) return null
  const targets = rows.map(({ node }, at): Column<ConnectionRow> => ({
    title: `To ${node}`,
    cell: ({ cells }) => <Cell cell={cells[at]} />,
    note: ({ cells }) => cells[at]?.detail,
  }))
  return (
    <Table
      label="Connections"
      rows={{ value: rows }}
      columns={[{ title: 'Connection from', cell: ({ node }) => <b>{node}</b> }, ...targets]}
    />
  )
}

function Cell({ cell }: { readonly cell: ConnectionCell | undefined }): ReactNode {
  if (cell?.isReached === undefined) return <span className="soft">{cell?.text}</span>
  return <State state={cell.isReached ? 'up' : 'down'}>{cell.text}</State>
}
