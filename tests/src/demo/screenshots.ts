import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import type { Browser } from 'playwright-core'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'
import { MemberNodes } from '../support/member-nodes.ts'

const PICTURES = [
  { name: 'services', page: 'services', shows: '.notice' },
  { name: 'service', page: 'service?service=orders', shows: 'text=not here?' },
  { name: 'consumers', page: 'service?service=orders&tab=consumers', shows: 'li.broken' },
  { name: 'machine', page: 'machine?name=web-3', shows: 'text=shop/web' },
  { name: 'inventory', page: 'namespaces?ns=shop&type=machine', shows: 'td >> text=/\\d up/' },
  { name: 'changes', page: 'changes', shows: '.changes' },
  { name: 'group', page: 'group?name=metric-fetchers', shows: 'td .leaving' },
  { name: 'namespaces', page: 'namespaces', shows: 'text=^web- >> visible=true' },
  { name: 'sentinel', page: 'application?name=checkout&since=7d', shows: '.chart' },
  {
    name: 'sentinel-resources',
    page: 'application?name=checkout&tab=resources&mode=tree',
    shows: 'text=At most',
  },
]
const CLUSTER = {
  name: 'cluster',
  page: 'cluster',
  shows: 'table[aria-label=Connections] .up >> nth=5',
  isDark: true,
  height: 830,
}

type Picture = (typeof PICTURES)[number] & { readonly isDark?: boolean; readonly height?: number }

/** Writes `docs/images/` from a node with the sample data, and from a cluster of three. Needs etcd. */
export async function takeScreenshots(url: string): Promise<void> {
  await using browser = await launchChromium()
  for (const picture of PICTURES) await take(browser, url, picture)
  await using nodes = new MemberNodes()
  await nodes.startAll(['n1', 'n2', 'n3'])
  await nodes.putSoon('n1', 'ready')
  await take(browser, nodes.server('n1').url, CLUSTER)
}

async function take(browser: Browser, url: string, picture: Picture): Promise<void> {
  const { name, page, shows, isDark, height = 720 } = picture
  await using tab = await browser.newPage({
    viewport: { width: 1_360, height },
    colorScheme: isDark ? 'dark' : 'light',
  })
  await tab.goto(`${url}/ui/#${page}`)
  for (const selector of ['td, .card, .changes', shows])
    await tab.waitForSelector(selector, { timeout: 100_000 })
  await tab.screenshot({ path: join(ROOT, 'docs/images', `${name}.png`) })
}
