/**
 * A project of a user, with the packed SDK and the frameworks, libraries and runtimes around it.
 *
 * @module
 */

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { ROOT } from '@rollcall/runtime/testing'
import { archiveIn } from '../../support/archive.ts'
import { installFromNpm, npmPackages, run } from '../programs.ts'

const IS_ARM = process.arch === 'arm64'
const BUN = `@oven/bun-linux-${IS_ARM ? 'aarch64' : 'x64'}`
const DENO = `@deno/linux-${process.arch}-glibc`

const PACKAGES = `
  express@5.3.0 fastify@5.12.8 koa@3.3.0 hono@4.13.23 @hono/node-server@2.1.11
  @nestjs/common@12.6.3 @nestjs/core@12.6.3 @nestjs/platform-express@12.6.3
  reflect-metadata@0.2.2 rxjs@7.8.2
  next@16.5.0 react@19.3.1 react-dom@19.3.1 typescript@6.0.3 @types/node@20.19.43 @types/react@19.3.4
  proper-lockfile@4.1.2 execa@9.6.1 when-exit@2.1.5 exit-hook@5.1.0 close-with-grace@2.5.0
  @godaddy/terminus@4.12.1 ${BUN}@1.4.4 ${DENO}@2.9.6`

/** No reports to the makers of the programs, and no searches for updates. */
export const QUIET = { NEXT_TELEMETRY_DISABLED: '1', DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' }

export class Project implements AsyncDisposable {
  readonly #packages: string

  private constructor(packages: string) {
    this.#packages = packages
  }

  /** The project is a folder below the cached packages, so that it finds them. */
  static async open(): Promise<Project> {
    const project = new Project(await npmPackages(PACKAGES.trim().split(/\s+/)))
    await project[Symbol.asyncDispose]()
    await project.file('package.json', '{ "type": "module" }')
    await installFromNpm(project.path(), [await archiveIn(project.path())])
    return project
  }

  get bun(): string[] {
    return [this.#installed(BUN, 'bin/bun')]
  }

  get deno(): string[] {
    return [this.#installed(DENO, 'deno'), 'run', '--allow-net', '--allow-env', '--allow-sys']
  }

  get next(): string[] {
    return [process.execPath, this.#installed('next/dist/bin/next')]
  }

  path(...parts: readonly string[]): string {
    return join(this.#packages, 'project', ...parts)
  }

  async file(name: string, text: string): Promise<string> {
    await mkdir(dirname(this.path(name)), { recursive: true })
    await writeFile(this.path(name), text)
    return this.path(name)
  }

  /** Builds an application in `site/`, and returns the path of its standalone server. */
  async buildNext(): Promise<string> {
    const config = { output: 'standalone', turbopack: { root: this.#packages } }
    await this.file('site/next.config.mjs', `export default ${JSON.stringify(config)}`)
    await this.file('site/app/route.ts', "export const GET = () => new Response('ok')")
    await this.file('site/instrumentation.ts', await inGuide('Next.js'))
    await run([...this.next, 'build'], { cwd: this.path('site'), env: QUIET })
    return this.path('site/.next/standalone/project/site/server.js')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.path(), { recursive: true, force: true })
  }

  #installed(...parts: readonly string[]): string {
    return join(this.#packages, 'node_modules', ...parts)
  }
}

/** Returns the code below a heading of the guide. */
export async function inGuide(heading: string): Promise<string> {
  const page = await readFile(join(ROOT, 'docs/use/frameworks.md'), 'utf8')
  const code = /^```ts\n(.*?)^```/ms.exec(page.split(`\n## ${heading}\n`)[1] ?? '')?.[1]
  if (code === undefined) throw new Error(`The guide has no code for ${heading}.`)
  return code
}
