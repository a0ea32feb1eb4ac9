// @ts-check
/**
 * The licences of Swagger UI and of the packages in its files, which `@fastify/swagger-ui` copies
 * without them. They are checked in, so that a build does not install these packages.
 *
 * After an update of `@fastify/swagger-ui`, run `node scripts/bundle/swagger-licenses.mjs`.
 *
 * @module
 */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { SEPARATOR, legalTextOf, manifestOf } from './licenses.mjs'
import { ROOT, runStep } from '../processes/run-step.mjs'

export const SWAGGER_FILES = 'node_modules/@fastify/swagger-ui/static'
export const SWAGGER_LICENSES = 'scripts/bundle/swagger-licenses.txt'
const SCRIPTS = ['swagger-ui-bundle.js', 'swagger-ui-standalone-preset.js']

/** Throws if the texts belong to another version than the installed one. */
export function swaggerLicenses() {
  const text = readFileSync(join(ROOT, SWAGGER_LICENSES), 'utf8')
  if (text.startsWith(`swagger-ui ${installedVersion()} `)) return text
  throw new Error('Swagger UI has a new version; run "node scripts/bundle/swagger-licenses.mjs".')
}

function installedVersion() {
  const script = readFileSync(join(ROOT, SWAGGER_FILES, 'swagger-ui-bundle.js'), 'utf8')
  return /PACKAGE_VERSION:"([^"]+)"/.exec(script)?.[1]
}

/** @param {string} folder An empty folder. */
function collect(folder) {
  const install = (/** @type {string[]} */ ...names) => {
    runStep({
      name: 'licences',
      doing: `downloading ${names.length} of the packages`,
      command: 'npm',
      args: ['install', '--prefix', folder, '--ignore-scripts', '--legacy-peer-deps', ...names],
      advice: 'npm needs access to its registry.',
    })
  }
  const version = installedVersion()
  install(`swagger-ui-dist@${version}`, `swagger-ui@${version}`)
  const homeOf = (/** @type {string} */ name) => join(folder, 'node_modules', name)
  const read = (/** @type {string} */ file) =>
    readFileSync(join(homeOf('swagger-ui-dist'), file), 'utf8')
  // The source maps list the files in the bundles.
  const names = [...SCRIPTS, 'swagger-ui.css'].flatMap((file) => {
    const { sources } = /** @type {{ sources: string[] }} */ (JSON.parse(read(`${file}.map`)))
    return sources.flatMap((path) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? [])
  })
  const inner = [...new Set(names)].sort()
  install(...inner.filter((name) => !existsSync(homeOf(name))))
  const notices = SCRIPTS.map((file) => read(`${file}.LICENSE.txt`).trim())
  const own = [legalTextOf([homeOf('swagger-ui-dist')]), ...notices].join('\n\n')
  // Many packages have the same text.
  /** @type {Map<string, string[]>} */
  const titles = new Map([[own, [`swagger-ui ${version} (Apache-2.0)`]]])
  for (const name of inner) {
    const text = legalTextOf([homeOf(name)])
    const { license } = manifestOf(homeOf(name))
    titles.set(text, [...(titles.get(text) ?? []), `${name}, in swagger-ui (${license})`])
  }
  return [...titles].map(([text, lines]) => `${lines.join('\n')}\n\n${text}\n`).join(SEPARATOR)
}

const [, script] = process.argv
if (script !== undefined && realpathSync(script) === fileURLToPath(import.meta.url)) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-licenses-'))
  try {
    writeFileSync(join(ROOT, SWAGGER_LICENSES), collect(folder))
  } finally {
    rmSync(folder, { recursive: true })
  }
}
