import { milliseconds, type Row } from './scenario.ts'

/** A row with the greatest delay of a node's event loop during a task. */
export function lateRow(
  what: string,
  { lateMaxMs, ...more }: Pick<Row, 'details'> & { readonly lateMaxMs: number },
): Row {
  return {
    measure: `loop at its latest while ${what}`,
    ours: milliseconds(lateMaxMs),
    ...more,
  }
}
