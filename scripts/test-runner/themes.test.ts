import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { THEMES, selectThemes } from './themes.mjs'

const scriptsOfRoot = (
  JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    scripts: Readonly<Record<string, string>>
  }
).scripts

/** The names of the selected themes, in the order in which they run. */
function selected(...names: string[]): readonly string[] {
  const themes = selectThemes(names, 'short')
  if (typeof themes === 'string') throw new Error(`"${themes}" selects nothing.`)
  return themes.map((theme) => theme.name)
}

test('selects all themes without a name', () => {
  const checks = ['format', 'types', 'dashboard']
  expect(selected()).toEqual([...checks, 'unit', 'simulator', 'etcd', 'process'])
})

test('"npm run check" has the slow checks, after the build that they need', () => {
  const names = THEMES.check.map(({ name }) => name)
  expect(names).toEqual(['build', 'format', 'types', 'lint', 'imports', 'unused'])
})

test('the long run has all themes of tests', () => {
  const names = THEMES.long.map(({ name }) => name)
  const nodes = ['node-20', 'node-22', 'node-24', 'node-26']
  expect(names).toEqual(['unit', 'simulator', 'etcd', ...nodes, 'process', 'alone'])
})

test('the whole long run omits only the other versions of Node.js, and provides all programs', () => {
  const namesAndNeeds = (themes: Exclude<ReturnType<typeof selectThemes>, string>) =>
    themes.map(({ name, needs }) => ({ name, needs }))
  const whole = selectThemes([], 'long')
  if (typeof whole === 'string') throw new Error(whole)
  const wanted = THEMES.long.filter(({ stage }) => stage !== 'nodes')
  expect(namesAndNeeds(whole)).toEqual(namesAndNeeds(wanted))
  expect(whole.filter(({ stage }) => stage === 'alone')).toMatchObject([{ name: 'alone' }])
})

test('selects themes by name, in their fixed order', () => {
  expect(selected('unit')).toEqual(['unit'])
  expect(selected('process', 'unit', 'process')).toEqual(['unit', 'process'])
})

test('returns an unknown name', () => {
  expect(selectThemes(['unit', 'units'], 'short')).toBe('units')
})

test('retries no test', () => {
  const runners = Object.values(THEMES)
    .flat()
    .filter((theme) => theme.kind === 'tests')

  expect(runners.map((theme) => theme.args.includes('--retry=0'))).not.toContain(false)
})

// A check must have the same result in `npm run check` and on its own.
test.each([
  ['format', 'format:check'],
  ['lint', 'lint'],
  ['imports', 'imports'],
  ['unused', 'unused'],
  ['types', 'typecheck'],
])('the theme "%s" runs the same command as "npm run %s"', (name, script) => {
  const [, ...options] = THEMES.check.find((theme) => theme.name === name)?.args ?? []
  // `typecheck` also builds, which is a theme of its own.
  const command = scriptsOfRoot[script]?.split('&& ').at(-1) ?? ''
  const [, ...byHand] = command.replace(/^node /, '').split(/[ =]/)

  expect(options.flatMap((option) => option.split('='))).toEqual(byHand)
})
