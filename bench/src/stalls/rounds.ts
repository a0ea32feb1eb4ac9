import { beside, type Row } from '../suite/scenario.ts'
import { figureText } from '../tools/table.ts'

/**
 * Returns our worst row of each measure, with the figures of all rounds. A median would hide a pause
 * that hits a different request in each round.
 */
export function worstOfRounds(ours: readonly Row[], baseline: readonly Row[]): Row[] {
  return Array.from(new Set(ours.map(({ measure }) => measure)), (measure) => {
    const among = (rows: readonly Row[]): Row[] => rows.filter((row) => row.measure === measure)
    const figures = (rows: readonly Row[]): string =>
      among(rows)
        .map((row) => figureText(row.ours))
        .join(', ')
    const worst = among(ours).reduce((one, other) =>
      other.ours.value > one.ours.value ? other : one,
    )
    return {
      ...worst,
      ...beside(worst.ours, 'baseline', Math.max(...among(baseline).map((row) => row.ours.value))),
      notes: [`rounds: ${figures(ours)}`, `baseline: ${figures(baseline)}`, ...(worst.notes ?? [])],
    }
  })
}
