/**
 * The Cluster page, on real nodes.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { afterAll, expect, test } from 'vitest'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { startPeerNodes } from '../support/peer-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { flawsOf, openTab, sees } from '../support/tab.ts'

const browser = await launchChromium()
afterAll(() => browser.close())

test('shows the findings of doctor, and who reaches whom', async () => {
  const { a, c } = await startPeerNodes()
  await c.kill9()
  const finding = await until('doctor misses the node at both others', async () => {
    const { stdout } = await runCli(['doctor', '--server', a.url])
    return /^a and b receive no heartbeats from c, .*?\(connection refused\)/m.exec(stdout)?.[0]
  })

  const tab = await openTab(await browser.newContext(), `${a.url}/ui/#cluster`)
  await sees(tab, finding)
  const rows = await tab
    .getByRole('table', { name: 'Connections' })
    .getByRole('row')
    .allInnerTexts()
  expect(
    rows.slice(1).map((row) =>
      row
        .replaceAll(/port \d+|\s+/g, ' ')
        .split(/ +/)
        .join(' ')
        .trim(),
    ),
  ).toEqual(['a reached refused', 'b reached refused', 'c no report no report'])
  expect(await flawsOf(tab, 'cluster')).toEqual([])
})
