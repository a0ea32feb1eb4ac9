/** Calls a program's listener at once. `report` receives the error if it throws or rejects. */
export function callListener<Fact>(
  listener: (fact: Fact) => unknown,
  fact: Fact,
  report: (error: unknown) => void,
): void {
  new Promise((resolve) => resolve(listener(fact))).catch(report)
}
