/**
 * Keeps a process on the release with which it has started. The command loads many parts only when
 * it needs them, and an upgrade may have replaced their files by then. So the process keeps an archive
 * of these files open, and reads from the archive once the installation has changed.
 *
 * @module
 */

import { existsSync, openSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { requiresModules, type ThreadOptions } from '../thread-options.ts'
import * as hooks from './archive-hooks.ts'
import { isReplaced, readArchived, type Archive } from './archive.ts'

/** The parts of Node.js that decide how hooks are registered. */
export interface Host {
  readonly process: ThreadOptions
  readonly modules: {
    readonly register: (hooks: URL, options: { readonly data: Archive }) => void
    /** Node.js 22.15 and later. */
    readonly registerHooks?: (hooks: object) => void
  }
}

export class ReleaseFiles {
  readonly #moduleUrl: string
  readonly #host: Host
  readonly #archive: Archive | undefined
  readonly #require: (specifier: string) => unknown
  readonly #libraries = new Map<string, unknown>()
  #hasHooks = false

  /**
   * Opens the archive beside a module of the bundle, until the process exits. The source has no
   * archive, so all its files come from the disk.
   */
  static open(moduleUrl: string, host: Host): ReleaseFiles {
    const url = new URL('release.archive', moduleUrl)
    const archive = existsSync(url) ? { url: url.href, fd: openSync(url, 'r') } : undefined
    return new ReleaseFiles(moduleUrl, host, archive)
  }

  private constructor(moduleUrl: string, host: Host, archive: Archive | undefined) {
    this.#moduleUrl = moduleUrl
    this.#host = host
    this.#archive = archive
    this.#require = createRequire(moduleUrl)
  }

  /** The path of the archive, if an upgrade or a build has replaced or deleted it since the start. */
  get replacedArchive(): string | undefined {
    const archive = this.#archive
    return archive && isReplaced(archive) ? fileURLToPath(archive.url) : undefined
  }

  /**
   * Returns the content that a file had at the start. Returns undefined if the file on the disk is to
   * be read: the installation is unchanged, or the archive does not have that file.
   */
  replaced(url: URL): Buffer | undefined {
    const archive = this.#archive
    return archive && isReplaced(archive) ? readArchived(archive, url.href) : undefined
  }

  /**
   * Returns the entry of a thread, for immediate use. Its file is beside the module `parentUrl`, both
   * in the bundle and in the source. `name` has no extension.
   */
  threadEntry(name: string, parentUrl: string): URL {
    const url = new URL(`${name}.${parentUrl.endsWith('.ts') ? 'ts' : 'js'}`, parentUrl)
    const source = this.replaced(url)?.toString()
    if (source === undefined) return url
    // Without a name, each frame of a stack trace would contain the whole source.
    const named = Buffer.from(`${source}\n//# sourceURL=${url.href}`)
    return new URL(`data:text/javascript;base64,${named.toString('base64')}`)
  }

  /** Imports a chunk of the bundle by its relative path. */
  import(specifier: string): Promise<unknown> {
    const archive = this.#archive
    if (!this.#hasHooks && archive && isReplaced(archive)) {
      this.#registerHooks(archive)
      this.#hasHooks = true
    }
    return import(new URL(specifier, this.#moduleUrl).href)
  }

  /** Requires a module of Node.js, or a CommonJS library of the bundle by its relative path. */
  require(specifier: string): unknown {
    if (!this.#libraries.has(specifier)) {
      const url = new URL(specifier, this.#moduleUrl)
      const source = this.replaced(url)?.toString()
      const library = source === undefined ? this.#require(specifier) : this.#run(source, url)
      this.#libraries.set(specifier, library)
    }
    return this.#libraries.get(specifier)
  }

  #registerHooks(archive: Archive): void {
    const { modules } = this.#host
    if (modules.registerHooks) {
      hooks.initialize(archive)
      modules.registerHooks({ resolve: hooks.resolve, load: hooks.load })
      return
    }
    // The thread of the hooks would run these modules again. If one failed, the process would hang.
    if (requiresModules(this.#host.process)) return
    modules.register(this.threadEntry('archive-hooks', this.#moduleUrl), { data: archive })
  }

  /** Runs a CommonJS module, and returns its exports. */
  #run(source: string, url: URL): unknown {
    const module = { exports: {} }
    const { compileFunction } = process.getBuiltinModule('node:vm')
    const names = ['module', 'exports', 'require']
    const body = compileFunction(source, names, { filename: fileURLToPath(url) })
    Reflect.apply(body, module.exports, [module, module.exports, this.#require])
    return module.exports
  }
}
