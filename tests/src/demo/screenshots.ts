import { join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { launchChromium } from '../../../scripts/programs/launch-chromium.ts'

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
  { name: 'cluster', page: 'cluster', shows: 'text=Risks', isDark: true },
]

/** Writes `docs/images/` from a node with the sample data. */
export async function takeScreenshots(url: string): Promise<void> {
  await using browser = await launchChromium()
  for (const { name, page, shows, isDark } of PICTURES) {
    await using tab = await browser.newPage({
      viewport: { width: 1_360, height: 720 },
      colorScheme: isDark ? 'dark' : 'light',
    })
    await tab.goto(`${url}/ui/#${page}`)
    for (const selector of ['td, .card, .changes', shows])
      await tab.waitForSelector(selector, { timeout: 100_000 })
    await tab.screenshot({ path: join(ROOT, 'docs/images', `${name}.png`) })
  }
}
