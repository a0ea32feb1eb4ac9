/**
 * Derives the names of Java applications.
 *
 * @module
 */

import { posix } from 'node:path'
import { bounded, findOperand, optionValue, type Syntax } from './operands.ts'
import { nameOfProject, nameOfScript, stemOf, type Launch } from './projects.ts'
import { firstSpecific, isSpecific, setOf, withRole, withoutVersion } from './words.ts'

const JAVA: Syntax = {
  flags:
    /^(?:-(?:D|X|agent|javaagent|verbose|splash).*|-(?:ea|da|esa|dsa|(?:en|dis)able\w*assertions)(?::.*)?|-(?:server|client|showversion|noverify|d64|-enable-preview))$/s,
  valued:
    /^(?:-cp|-classpath|-p|--(?:class-path|(?:upgrade-)?module-path|add-(?:modules|opens|exports|reads)|limit-modules|patch-module|enable-native-access|source))$/,
  // An argument file that could not be read may contain the main class. The next word would then be
  // an argument of the application, so the search stops at `@FILE`.
  final: /^(?:-jar|-m|--module(?:=.*)?|@.*)$/,
  script: /\.(?:jar|war|java)$/,
}

const CLASS = /^(?:[a-z_]\w*\.){0,16}[A-Za-z_][\w$]{0,128}$/

/** Products whose name cannot be derived from their main class. */
const PRODUCTS: readonly (readonly [mainClass: RegExp, name: string])[] = [
  [/^org\.apache\.zookeeper\./, 'zookeeper'],
  [/^org\.apache\.kafka\.connect\./, 'kafka-connect'],
  [/^org\.elasticsearch\./, 'elasticsearch'],
  [/^org\.opensearch\./, 'opensearch'],
]

/** Main classes of frameworks, which start the application on the class path. */
const LAUNCHER =
  /^(?:org\.springframework\.boot\.loader|io\.(?:ktor|vertx|quarkus|micronaut)|play\.core|clojure|scala|groovy|org\.codehaus\.(?:groovy|plexus)|org\.eclipse\.(?:jetty|equinox)|org\.tanukisoftware|org\.jruby)\./

const TOMCAT = 'org.apache.catalina.startup.Bootstrap'
const TOMCAT_APPS = setOf('ROOT docs examples manager host-manager')

const ARGUMENT_FILES_MAX = 8

export function nameOfJava(given: Launch): string | undefined {
  const launch = withArgumentFiles(given)
  const operand = findOperand(launch, JAVA)
  if (operand === undefined) return undefined
  const { word, before, after, isOption } = operand
  const options = { ...launch, args: before }
  if (word === '-jar') {
    // Options may stand between `-jar` and the file.
    const jar = findOperand({ ...launch, args: after }, JAVA)
    return jar?.isOption === false ? nameOfJar(jar.word, launch) : undefined
  }
  if (word.startsWith('@')) return undefined
  if (isOption) {
    const [module = '', main] = (optionValue([word, ...after], '-m', '--module') ?? '').split('/')
    return nameOfClass(main ?? `${module}.Main`, options) ?? firstSpecific([module])
  }
  if (word.endsWith('.java'))
    return nameOfWords([classWord(stemOf(word))]) ?? nameOfScript(word, launch)
  return JAVA.script.test(word) ? nameOfJar(word, launch) : nameOfClass(word, options)
}

/** Replaces `@FILE` with the arguments in that file. */
function withArgumentFiles(launch: Launch): Launch {
  let filesRead = 0
  const args = launch.args.flatMap((word) => {
    if (!word.startsWith('@') || filesRead === ARGUMENT_FILES_MAX) return [word]
    filesRead += 1
    const text = launch.files.text(word.slice(1))
    if (text === undefined) return [word]
    const words = text.match(/#.*|(?:"(?:\\.|[^"\\\n])*"?|'[^'\n]*'?|[^\s"'])+/g) ?? []
    return bounded(words.filter((one) => !one.startsWith('#'))).map((one) =>
      one.replaceAll(/["']/g, ''),
    )
  })
  return { ...launch, args }
}

function nameOfJar(path: string, launch: Launch): string | undefined {
  const packaging = /(?:-(?:all|fat|uber|shaded|exec|runner|jar-with-dependencies|latest|\d+))+$/
  const stem = withoutVersion(stemOf(path)).replace(packaging, '')
  if (isSpecific(stem)) return stem
  const base = optionValue(launch.args, '-Djetty.base')
  return base === undefined ? nameOfScript(path, launch) : nameOfProject(base, launch)
}

function nameOfClass(main: string, launch: Launch): string | undefined {
  if (!CLASS.test(main)) return undefined
  if (main === TOMCAT) return nameOfTomcat(launch)
  if (LAUNCHER.test(main)) return nameOfClassPath(launch)
  return (
    PRODUCTS.find(([pattern]) => pattern.test(main))?.[1] ??
    nameOfOwnClass(main) ??
    nameOfClassPath(launch)
  )
}

/**
 * Names an application after its main class. Skips the domain in `com.acme.Main`, which all
 * applications of a company share.
 */
function nameOfOwnClass(main: string): string | undefined {
  const packages = main.replace(/^(?:com|org|net|io|[a-z]{2})\.\w+\./, '').split('.')
  return nameOfWords([classWord(packages.pop() ?? ''), ...packages.reverse()])
}

/** Ignores the names that project generators and tutorials use. */
function nameOfWords(words: readonly string[]): string | undefined {
  return firstSpecific(words.filter((word) => word !== 'demo' && word !== 'example'))
}

/** `OrderServiceApplication` gives `order-service`. */
function classWord(name: string): string {
  return name
    .replace(/(?:Application|App|Main|Daemon|Launcher|Bootstrap)?(?:Kt)?$/, '')
    .replaceAll(/([a-z\d])([A-Z])/g, '$1-$2')
    .toLowerCase()
}

function nameOfClassPath(launch: Launch): string | undefined {
  const { args, files } = launch
  const entries = (optionValue(args, '-cp', '-classpath', '--class-path') ?? '.').split(':')
  const [first = '.'] = entries
  if (entries.length === 1 && JAVA.script.test(first)) return nameOfJar(first, launch)
  // Among several jars, the first may be a library.
  const folder = /(?:\.jar|\*)$/.test(first) ? posix.dirname(first) : first
  const manifest = files.text(posix.join(folder, 'META-INF/MANIFEST.MF')) ?? ''
  const start = /^Start-Class: (\S+)/m.exec(manifest.replaceAll(/\r?\n /g, ''))?.[1]
  const name = start !== undefined && CLASS.test(start) ? nameOfOwnClass(start) : undefined
  return name ?? nameOfProject(folder, launch)
}

/**
 * Names a Tomcat after its web application if it has exactly one, and otherwise after its folder.
 */
function nameOfTomcat(launch: Launch): string | undefined {
  const base = optionValue(launch.args, '-Dcatalina.base', '-Dcatalina.home') ?? '.'
  const deployed = launch.files.names(posix.join(base, 'webapps'))
  const apps = new Set(deployed.map((name) => withoutVersion(name.replace(/##.*|\.war$/, ''))))
  const own = [...apps].filter((name) => !TOMCAT_APPS.has(name))
  const only = own.length === 1 ? own : []
  const folder = nameOfProject(base, launch)?.replace(/^(?:apache-)?tomcat\d*$/, 'tomcat')
  return firstSpecific(only) ?? withRole(folder, only)
}
