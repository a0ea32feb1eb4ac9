/**
 * A tab of a real browser with the dashboard.
 *
 * @module
 */

import axe from 'axe-core'
import type { BrowserContext, Locator, Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'

/** Opens a tab for one test, which fails for an exception, a violated policy, or a request to an origin other than its own and that of `issuer`. */
export async function openTab(context: BrowserContext, url: string, issuer = url): Promise<Page> {
  const origins = [url, issuer].map((one) => new URL(one).origin)
  const tab = await context.newPage()
  const problems: string[] = []
  tab.setDefaultTimeout(100_000)
  tab.on('pageerror', ({ message }) => problems.push(message))
  tab.on(
    'console',
    (line) => line.text().includes('Content Security Policy') && problems.push(line.text()),
  )
  tab.on(
    'request',
    (request) => origins.includes(new URL(request.url()).origin) || problems.push(request.url()),
  )
  onTestFinished(async () => {
    await tab.close()
    expect(problems).toEqual([])
  })
  await tab.goto(url)
  return tab
}

export async function sees(tab: Page, text: string | RegExp): Promise<void> {
  await tab.getByText(text).first().waitFor()
}

export async function press(tab: Page, name: string): Promise<void> {
  await tab.getByRole('button', { name, exact: true }).last().click()
}

/** Runs an action, and returns what the page said before and after it. */
export async function act(
  tab: Page,
  label: string,
  fields: Readonly<Record<string, string>> = {},
): Promise<string> {
  await press(tab, label)
  const dialog = tab.getByRole('dialog')
  const before = await dialog.locator('p').first().innerText()
  for (const [name, value] of Object.entries(fields))
    await dialog.getByLabel(name).first().fill(value)
  await press(tab, label)
  return `${before} → ${await tab.locator('.outcome, dialog .notice').innerText()}`
}

/** The editor of a key. It has only the lines near the screen. */
export function editorOf(tab: Page): Locator {
  return tab.getByRole('textbox', { name: 'Value', exact: true })
}

/** Replaces the text of the editor, as soon as it can be edited. */
export async function typeValue(tab: Page, value: string): Promise<void> {
  await editorOf(tab).and(tab.locator(':not([aria-readonly])')).press('Control+a')
  await tab.keyboard.insertText(value)
}

/** Edits the key of the page, up to the review. */
export async function edit(tab: Page, value: string): Promise<void> {
  await press(tab, 'Edit')
  await typeValue(tab, value)
  await press(tab, 'Review')
}

/** Runs in the page. A `select` needs 18 px for its arrow. */
const FIND_CLIPPED = `[...document.querySelectorAll('main :is(th, select, [placeholder])')].flatMap((one) => {
  if (!one.checkVisibility()) return []
  const style = getComputedStyle(one)
  const room = one.clientWidth - parseFloat(style.paddingLeft) - (one.options ? 18 : 0)
  const pen = Object.assign(new OffscreenCanvas(1, 1).getContext('2d'), { font: style.fontSize + ' Inter' })
  const texts = one.matches('th') ? one.innerText.split(' ') : [one.placeholder ?? one.selectedOptions[0].text]
  const padding = one.matches('th') ? 0 : parseFloat(style.paddingRight)
  return texts.filter((text) => pen.measureText(text).width > room - padding)
})`

/** Returns the texts of fields, and the words of column headings, that do not fit: narrow and wide. */
export async function clippedIn(tab: Page): Promise<string[]> {
  const found: string[] = []
  for (const width of [375, 1_440]) {
    await tab.setViewportSize({ width, height: 800 })
    found.push(...(await tab.evaluate<string[]>(FIND_CLIPPED)))
  }
  return found
}

/** Returns what axe finds, and whether the page is too wide: narrow and dark, wide and light. */
export async function flawsOf(tab: Page, page: string): Promise<unknown[]> {
  if (await tab.evaluate('typeof axe === "undefined"')) await tab.evaluate(axe.source)
  const found: unknown[] = []
  for (const [width, colorScheme] of [
    [375, 'dark'],
    [1_440, 'light'],
  ] as const) {
    await tab.setViewportSize({ width, height: 800 })
    await tab.emulateMedia({ colorScheme })
    const violations = await tab.evaluate<axe.Result[]>(
      'axe.run({ resultTypes: ["violations"] }).then((all) => all.violations)',
    )
    found.push(...violations.map(({ id, nodes }) => [page, width, id, nodes[0]?.html]))
    if (await tab.evaluate('document.documentElement.scrollWidth > innerWidth'))
      found.push([page, width, 'too wide'])
  }
  return found
}
