import { readFileSync } from 'node:fs'
import { ROUTES } from '@rollcall/protocol/api'
import { expect, test } from 'vitest'
import { renderHttpReference } from './render.ts'

const page = readFileSync(new URL('../../docs/reference/http.md', import.meta.url), 'utf8')

test('docs/reference/http.md has the declared routes; run "npm run docs" if not', () => {
  expect(page).toBe(renderHttpReference(page))
  const marked = [...page.matchAll(/<!-- routes: (\w+)/g)].map(([, name]) => name)
  expect(marked).toEqual([...new Set([...ROUTES.values()].map(({ section }) => section))])
})
