import { expect, test } from 'vitest'
import { arrivalText } from './consumers-text.ts'

test.each([
  [0, 0, 0, 'No running client watches this key.'],
  [1, 1, 0, 'The current version has been sent to the only running client.'],
  [3, 3, 0, 'The current version has been sent to all 3 running clients.'],
  [3, 2, 0, 'The current version has been sent to 2 of 3 running clients.'],
  [
    3,
    2,
    1,
    'The current version has been sent to 2 of 3 running clients. For 1 client, the nodes cannot tell.',
  ],
])('describes %i running, %i current and %i unknown clients', (...row) => {
  const [running, current, unknown, text] = row
  expect(arrivalText({ arrival: { running, current, unknown }, nodes: [{ id: 'n1' }] })).toBe(text)
})

test('names a node that has not answered, and gives no verdict for an earlier release', () => {
  const nodes = [{ id: 'n1' }, { id: 'n2', failure: 'It is not reachable.' }]
  expect(arrivalText({ arrival: { running: 2, current: 2, unknown: 0 }, nodes })).toMatch(
    /clients\. The clients of n2 are not counted\.$/,
  )
  expect(arrivalText({ nodes })).toContain('earlier release')
})
