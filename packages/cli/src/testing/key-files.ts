/**
 * Input for the tests that import keys.
 *
 * @module
 */

export const keyFile = (...entries: unknown[]) => ({ input: JSON.stringify(entries) })
export const many = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ key: `a/${at}`, value: 'MQ==' }))
