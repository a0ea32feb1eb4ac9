/**
 * Decides which names of files, folders, modules and classes identify an application.
 *
 * @module
 */

/** Words that almost any application may use for its entry point or its folders. */
const GENERIC = setOf(`
  index main server app application apps start startup run runner launch launcher boot bootstrap
  entry entrypoint init cli daemon service services serve program script scripts bundle manage wsgi
  asgi www http https config core project package packages src source sources code dist build builds
  out output target classes bin sbin lib libs libexec public html htdocs standalone publish release
  releases version versions deploy deployments current latest live shared blue green prod production
  staging dev debug esm cjs js ts node java python ruby php perl venv env workspace quarkus
  opt srv usr var local share etc tmp home root data mnt`)

/** Words that distinguish the parts of one application, but not two applications. */
const ROLES = setOf('api web worker admin backend frontend ui rest grpc rpc ws socket metrics')

/**
 * Programs that run other applications, and whose names therefore do not identify an application.
 */
const LAUNCHERS = setOf(`
  next next-server next-router-worker nuxt nuxi vite astro nest remix-serve react-router-serve
  react-scripts ng vue-cli-service webpack webpack-dev-server fastify strapi npm npx yarn pnpm
  gunicorn uvicorn hypercorn daphne granian waitress waitress-serve flask quart sanic fastapi celery
  streamlit django django-admin twistd uwsgi puma pumactl unicorn unicorn_rails thin falcon rackup
  rails passenger artisan console starman starlet plackup hypnotoad morbo jboss-modules`)

const VERSION = /[-_.@ ](?:v\d+|v?\d+\.\d|\d{3,}|(?=[a-f]*\d)[0-9a-f]{7,64}(?![a-z])|snapshot).*$/i
const ONLY_VERSION = /^(?:[vr]?\d[\d._-]*(?:[-+._TZ].*)?|(?=[a-f]*\d)[0-9a-f]{7,64}|net[\d.]+)$/

/** No file, module or class has a longer name. The limit keeps the patterns fast. */
const WORD_MAX_LENGTH = 255

/** Splits a list that is written as text. */
export function setOf(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/))
}

/** Removes a version, a date, a build number or a commit, and everything after it. */
export function withoutVersion(word: string): string {
  const short = word.slice(0, WORD_MAX_LENGTH)
  return ONLY_VERSION.test(short) ? '' : short.replace(VERSION, '')
}

export function isLauncher(word: string): boolean {
  return LAUNCHERS.has(word)
}

/** True for `orders` and `orders-api`; false for `main`, `api-server`, `puma` and `1.2.0`. */
export function isSpecific(word: string): boolean {
  const name = withoutVersion(word)
  if (name.startsWith('.') || isLauncher(name)) return false
  return partsOf(name).some((part) => !GENERIC.has(part) && !ROLES.has(part))
}

/**
 * Returns the first specific word. If an earlier word contains a role, the first such role is
 * appended: `server`, `api`, `src` and `orders-1.2` give `orders-api`.
 */
export function firstSpecific(words: readonly string[]): string | undefined {
  const at = words.findIndex(isSpecific)
  const word = words[at]
  return word === undefined ? undefined : withRole(withoutVersion(word), words.slice(0, at))
}

/** Appends the first role that the words contain. */
export function withRole(name: string | undefined, words: readonly string[]): string | undefined {
  const role = words.flatMap(partsOf).find((part) => ROLES.has(part))
  return name === undefined || role === undefined ? name : joined(name, role)
}

/** Joins two names, unless the first contains the second. */
export function joined(name: string, part: string): string {
  return `-${partsOf(name).join('-')}-`.includes(`-${part.toLowerCase()}-`)
    ? name
    : `${name}-${part}`
}

function partsOf(word: string): string[] {
  return word.toLowerCase().match(/[a-z0-9]+/g) ?? []
}
