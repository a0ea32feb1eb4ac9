import { isSystemError, within, type Clock, type MemoryHolder } from '@rollcall/runtime'
import { Kept } from '../kept.ts'
import { matcherOf } from '../traffic/share.ts'
import { storeFailed, WAIT_MS, type Chart, type ChartQuery, type ChartSource } from './chart.ts'
import { FolderView, VIEW_BLOCKS_MAX } from './folder-view.ts'

const VIEWS = { countMax: 64, sizeMax: 2 * VIEW_BLOCKS_MAX, forgetAfterMs: 600_000 }
const BLOCK_BYTES = 600

const all = (): boolean => true

/** Reads charts from the files of fetchers. A repeated request reads only what has been appended. */
export class FolderCharts implements ChartSource {
  readonly kind = 'folder'
  readonly cache: MemoryHolder
  readonly #folder: string
  readonly #clock: Clock
  readonly #views: Kept<FolderView>

  constructor(folder: string, clock: Clock) {
    this.#folder = folder
    this.#clock = clock
    this.#views = new Kept(clock, VIEWS)
    this.cache = this.#views.asHolder(BLOCK_BYTES)
  }

  async read(app: string, { sinceMs, search = '', resource, limit }: ChartQuery): Promise<Chart> {
    const hasWords = matcherOf(search)
    const matches = (name: string): boolean => name === (resource ?? name) && hasWords(name)
    const options = { folder: this.#folder, app, sinceMs, clock: this.#clock }
    const viewOf = (keeps: typeof matches, ...filter: unknown[]): FolderView =>
      this.#views.use(
        JSON.stringify([app, sinceMs, ...filter]),
        () => new FolderView({ ...options, keeps, onGrowth: () => this.#views.trim() }),
      )
    let view = viewOf(all)
    // The requested resources may be among those that did not fit into the shared view.
    const needsOwnView = (): boolean => view.isCrowded && (resource ?? search) !== ''
    let isWhole = needsOwnView() || (await this.#refresh(view))
    if (needsOwnView()) {
      view = viewOf(matches, search, resource)
      isWhole &&= await this.#refresh(view)
    }
    const incomplete = `The node has read ${view.percentRead} % of the files.`
    return { ...(await view.chart(matches, limit)), ...(!isWhole && { incomplete }) }
  }

  [Symbol.dispose](): void {
    this.#views[Symbol.dispose]()
  }

  /** Returns whether the view has read everything in time. */
  async #refresh(view: FolderView): Promise<boolean> {
    const reading = view.refresh().then(() => !view.stop.signal.aborted)
    try {
      return (await within(reading, { clock: this.#clock, ms: WAIT_MS })) ?? false
    } catch (error) {
      if (!isSystemError(error)) throw error
      throw storeFailed(
        `The node cannot read Sentinel's metrics (${error.message}). Check that its --sentinel-store names the folder of the fetchers, and that its user may read the files.`,
      )
    }
  }
}
