/**
 * Names the application that an interpreter runs.
 *
 * The name comes from the script, jar, class, module or package; then from the systemd unit or the
 * container. It never comes from another argument, since that may be a password.
 *
 * @module
 */

import { posix } from 'node:path'
import { nameOfJava } from './java.ts'
import { nameOfBunOrDeno, nameOfNode } from './javascript.ts'
import { bounded, findExisting } from './operands.ts'
import {
  DOTNET,
  nameOfBeam,
  nameOfPhp,
  nameOfPlain,
  nameOfRuby,
  PERL,
  SHELL,
} from './other-languages.ts'
import type { ProcessFiles } from './process-files.ts'
import { nameOfProject, type Launch } from './projects.ts'
import { nameOfGunicornTitle, nameOfPython, nameOfUwsgi } from './python.ts'
import { firstSpecific, isSpecific, withRole, withoutVersion } from './words.ts'

/** The sources for the name of an application. */
export interface ProgramNameSources {
  /** The name of the process. */
  readonly name: string
  /** The file name of the process's executable. */
  readonly executable: string | undefined
  /** The command line of the process, starting with the program. */
  readonly args: readonly string[]
  readonly unit: string | undefined
  readonly containerName: string | undefined
  readonly files: ProcessFiles
}

interface Language {
  readonly program: RegExp
  readonly name: (launch: Launch) => string | undefined
  readonly manifests?: readonly string[]
}

const LANGUAGES: readonly Language[] = [
  { program: /^node(?:js)?[-\d.]*$/, name: nameOfNode, manifests: ['package.json'] },
  { program: /^(?:bun|deno)$/, name: nameOfBunOrDeno, manifests: ['deno.json', 'package.json'] },
  {
    program: /^(?:(?:platform-)?python|pypy)[\d.]*[dmt]?$/,
    name: nameOfPython,
    manifests: ['pyproject.toml'],
  },
  { program: /^uwsgi(?:-core)?$/, name: nameOfUwsgi, manifests: ['pyproject.toml'] },
  { program: /^java$/, name: nameOfJava },
  { program: /^ruby[\d.]*$/, name: nameOfRuby },
  // `composer.json` is not read, because it usually keeps the name of the project template, such as
  // `laravel/laravel`.
  { program: /^php[\d.]*$/, name: nameOfPhp },
  { program: /^perl[\d.]*$/, name: (launch) => nameOfPlain(launch, PERL) },
  { program: /^(?:dotnet|mono(?:-sgen)?)$/, name: (launch) => nameOfPlain(launch, DOTNET) },
  { program: /^beam(?:\.smp)?$/, name: nameOfBeam },
  { program: /^(?:ba|da|a|z|k)?sh$/, name: (launch) => nameOfPlain(launch, SHELL) },
]

/** Units that start unrelated programs, and transient units with generated names. */
const SHARED_UNIT =
  /^(?:crond?|atd|sshd?|supervisord?|runit|monit|pm2(?:-.*)?|rc-local|(?:serial-)?getty|docker|containerd|cloud-(?:init|final)|run-[a-z][\da-f]+(?:-.*)?)(?:@|$)/

/** Returns undefined if the program is not an interpreter, or nothing names its application. */
export function applicationName(started: ProgramNameSources): string | undefined {
  const { executable, files, unit, containerName } = started
  const [title = '', ...args] = bounded(started.args)
  const language = LANGUAGES.find(({ program }) => program.test(executable ?? started.name))
  if (language === undefined) return undefined
  const launch = { args, files, manifests: language.manifests ?? [] }
  const name = args.some((word) => word !== '')
    ? language.name(launch)
    : nameOfTitle({ title, name: started.name }, language, launch)
  return name ?? nameOfUnit(unit) ?? nameOfContainer(containerName)
}

/** Returns a container's name without the suffix that Compose and Swarm add for each replica. */
export function nameOfContainer(name: string | undefined): string | undefined {
  return name?.replace(/(?:[-_]\d+|\.\w+\.[a-z\d]{25})$/, '')
}

/** Handles a process that has replaced its arguments with a title. */
function nameOfTitle(
  { title, name }: { readonly title: string; readonly name: string },
  language: Language,
  launch: Launch,
): string | undefined {
  const words = title.trim().split(' ')
  const first = posix.basename(words[0] ?? '').replace(/:$/, '')
  const isInterpreter = language.program.test(first)
  if (isInterpreter && words.length === 1) return undefined
  if (isInterpreter || title.startsWith('/')) {
    // pm2 sets the title `node SCRIPT`, and Bundler sets `SCRIPT ARGUMENTS`. A space may also be
    // part of a path, so the script counts only if the file exists.
    const args = isInterpreter ? words.slice(1, 2) : words.slice(0, 1)
    const script = findExisting({ ...launch, args }, { script: /\.[a-z]{2,3}$/ })
    return script ? language.name({ ...launch, args }) : nameOfProject('.', launch)
  }
  // Only the start of a title is the process name. The rest must not be published.
  const isOwnName = first.startsWith(name.replace(/:.*$/, '')) && isSpecific(first)
  return (
    nameOfGunicornTitle(title, launch) ??
    (isOwnName ? withoutVersion(first) : withRole(nameOfProject('.', launch), [first]))
  )
}

/** `orders@8080.service` and `gunicorn@orders.service` both give `orders`. */
function nameOfUnit(unit: string | undefined): string | undefined {
  const name = unit?.replace(/\.service$/, '').replaceAll('\\x2d', '-')
  if (name === undefined || SHARED_UNIT.test(name)) return undefined
  const words = name.split('@')
  return firstSpecific(words) ?? words[0]
}
