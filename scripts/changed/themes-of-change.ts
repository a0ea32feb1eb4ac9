/**
 * The checks and tests of `npm run check:changed`, as themes of `npm test` with fewer files.
 *
 * @module
 */

import { testsTheme, THEMES, type Theme } from '../test-runner/themes.mjs'

export interface Change {
  /** Includes deleted files. */
  readonly changed: readonly string[]
  /** The changed files that exist. */
  readonly present: readonly string[]
  readonly tests: readonly string[]
}

const CODE = /\.(?:[cm]?[jt]s|tsx)$/
const TYPE_SETTINGS = /(?:^|\/)(?:tsconfig[\w.]*|package(?:-lock)?)\.json$/
/** Both tools ignore some files, and would fail if no other file remains. */
const MAY_MATCH_NOTHING = '--no-error-on-unmatched-pattern'

/** Returns the themes that a change needs, in the order in which they run. */
export function themesOfChange({ changed, present, tests }: Change): Theme[] {
  const code = present.filter((file) => CODE.test(file))
  const typed = changed.filter((file) => CODE.test(file) || TYPE_SETTINGS.test(file))
  const themes: Theme[] = []
  // The linter needs the declarations that this check builds.
  if (typed.some((file) => file.startsWith('packages/dashboard/')))
    themes.push({ ...checkOf('dashboard', []), stage: 'dashboard' })
  // The formatter rewrites files, so no other theme reads them at the same time.
  const format = { ...checkOf('format', present), stage: 'format' }
  if (present.length > 0) themes.push({ ...format, args: format.args.filter(isNotCheckOption) })
  if (code.length > 0) themes.push(checkOf('lint', code))
  // A change can break the types of any file that imports it. The compiler is incremental.
  if (typed.length > 0) themes.push(checkOf('types', []))
  if (tests.length > 0) themes.push({ ...testsTheme('tests', tests), needs: programsFor(tests) })
  return themes
}

function isNotCheckOption(arg: string): boolean {
  return arg !== '--check'
}

/** Returns a check by its name. If there are files, it checks only these. */
function checkOf(name: string, files: readonly string[]): Theme {
  const theme = [...THEMES.short, ...THEMES.check].find((one) => one.name === name)
  if (!theme) throw new Error(`There is no theme "${name}".`)
  const paths = files.map((file) => `./${file}`)
  return paths.length > 0 ? { ...theme, args: [...theme.args, MAY_MATCH_NOTHING, ...paths] } : theme
}

function programsFor(tests: readonly string[]): NonNullable<Theme['needs']> {
  if (tests.some((test) => test.startsWith('tests/'))) return ['etcd', 'chromium']
  return tests.some((test) => test.includes('.etcd.')) ? ['etcd'] : []
}
