/**
 * Finds the sections of the manual that answer a query.
 *
 * @module
 */

import MiniSearch, { type SearchOptions, type SearchResult } from 'minisearch'
import { stemmer } from 'stemmer'

/** The text below a heading, or a row of a table. */
export interface SearchEntry {
  /** The page, relative to the root of the manual. */
  readonly file: string
  /** The title of the page. */
  readonly page: string
  readonly section: string
  readonly heading: string
  /** The anchor of the row, if the entry is one. */
  readonly row?: string
  /** The first cell of the row. */
  readonly label?: string
  /** The pieces of code in that cell, which the row defines. */
  readonly names?: readonly string[]
  /** The texts of the links that lead to the section, which often say what it is for. */
  readonly links?: string
  readonly text: string
}

export interface Hit extends SearchEntry {
  /** The part of the text that has the most words of the query. */
  readonly excerpt: string
}

const HITS_MAX = 10
const QUERY_MAX = 500
/** If nothing matches, a word may differ in this share of its letters. */
const TYPOS = 0.2
/** The most letters that an unfinished word has after its stem, as "atio" in "configuratio". */
const ENDING_MAX = 5
const ENDS_IN_STEM = /\p{L}{5}$/u
const EXCERPT_LENGTH = 200
const FIELD_BOOSTS = { heading: 3, label: 2.5, page: 1.5, links: 1.5, text: 1 }
/** Most entries are short rows, so the usual `b` of 0.7 would penalise each section for its length. */
const BM25 = { k: 1.2, b: 0.4, d: 0.5 }
/**
 * Boosts by the path of a page; the first match applies. The remaining pages, such as ADRs, are for
 * contributors, and get `OTHER_BOOST`.
 */
const PART_BOOSTS: readonly (readonly [RegExp, number])[] = [
  [/^docs\/(?:start|use|operate)\//, 1.5],
  [/^docs\/reference\/(?!earlier-releases)/, 1],
  [/^README|^docs\/designs\//, 0.7],
]
const OTHER_BOOST = 0.35
/** An entry that defines what the query names wins against all that only mention it. */
const DEFINITION_BOOSTS = { heading: 40, row: 20 }
const STOP_WORDS = new Set(
  'a an and are at be by can did do does for from how i if in is it its me my of on or rollcall should that the this to what when where which why with'.split(
    ' ',
  ),
)

/** The stems of words that the manual avoids, with the stem of the word that it uses. */
const SYNONYMS = new Map(
  Object.entries({
    tls: ['ssl', 'mtls', 'encrypt'],
    missing: ['disappear', 'vanish'],
    watch: ['notify', 'subscribe'],
    right: ['permission', 'acl', 'rbac', 'privilege'],
    site: ['datacenter', 'datacentre'],
    kubernetes: ['k8s'],
    certificate: ['cert'],
    config: ['configuration', 'configure'],
  }).flatMap(([word, others]) => others.map((other) => [stemmer(other), stemmer(word)])),
)

export class SearchIndex {
  readonly #entries: readonly SearchEntry[]
  readonly #index = new MiniSearch<number>({
    fields: Object.keys(FIELD_BOOSTS),
    extractField: (at, field) => (field === 'id' ? at : fieldOf(this.#entries[at], field)),
    tokenize: wordsOf,
    processTerm: memoized(termOf),
  })

  /** Builds the index in slices, so that the reader can go on typing. */
  static async of(entries: readonly SearchEntry[]): Promise<SearchIndex> {
    const index = new SearchIndex(entries)
    await index.#index.addAllAsync([...entries.keys()], { chunkSize: 500 })
    return index
  }

  private constructor(entries: readonly SearchEntry[]) {
    this.#entries = entries
  }

  /** Returns the best sections, each once. */
  search(typed: string): Hit[] {
    const query = messageOf(typed).slice(0, QUERY_MAX)
    const asked = nameOf(query)
    const options: SearchOptions = {
      boost: FIELD_BOOSTS,
      bm25: BM25,
      prefix: (term, at, terms) => at === terms.length - 1 && term.length > 2,
      boostDocument: (at: number) => boostOf(this.#entries[at], asked),
    }
    const hits = new Map<string, Hit>()
    for (const { id, terms } of this.#resultsOf(query, options)) {
      const entry = this.#entries[Number(id)]
      const place = `${entry?.file}#${entry?.section}`
      if (entry && !hits.has(place))
        hits.set(place, { ...entry, excerpt: excerptOf(entry.text, terms) })
      if (hits.size === HITS_MAX) break
    }
    return [...hits.values()]
  }

  /** If nothing matches, the query may have a typo, or a word that stops between its stem and its end. */
  #resultsOf(query: string, options: SearchOptions): SearchResult[] {
    let results = this.#index.search(query, options)
    if (results.length === 0) results = this.#index.search(query, { ...options, fuzzy: TYPOS })
    for (let cut = 1; results.length === 0 && cut <= ENDING_MAX; cut += 1) {
      const shorter = query.slice(0, -cut)
      if (ENDS_IN_STEM.test(shorter)) results = this.#index.search(shorter, options)
    }
    return results
  }
}

function fieldOf(entry: SearchEntry | undefined, field: string): string {
  if (!entry) return ''
  if (field === 'label') return entry.label ?? ''
  if (field === 'heading') return entry.row === undefined ? entry.heading : ''
  if (field === 'links') return entry.links ?? ''
  return field === 'page' ? entry.page : entry.text
}

/**
 * A name such as `limits.instancesMax` counts as a whole, and with each of its parts. Chinese has no
 * spaces, so each of its characters is a part. An option such as `--at` is no stop word.
 */
function wordsOf(text: string): string[] {
  const words = text.match(/(?:--)?[\p{L}\p{N}]+(?:[_.-][\p{L}\p{N}]+)*/gu) ?? []
  return words.flatMap((word) => {
    const name = word.replace(/^--/, '')
    if (STOP_WORDS.has(name)) return [word]
    const parts = name.split(/[_.-]|(?<=\p{Ll})(?=\p{Lu})|(?<=\p{sc=Han})|(?=\p{sc=Han})/u)
    return parts.length > 1 ? [parts.join(''), ...parts] : parts
  })
}

function termOf(word: string): string | null {
  const lowercase = word.toLowerCase()
  if (STOP_WORDS.has(lowercase)) return null
  // The stemmer would reduce "https" to "http".
  if (lowercase === 'https') return termOf('tls')
  const stem = stemmer(lowercase)
  return SYNONYMS.get(stem) ?? stem
}

function memoized<Result>(compute: (text: string) => Result): (text: string) => Result {
  const known = new Map<string, Result>()
  return (text) => {
    const result = known.get(text) ?? compute(text)
    known.set(text, result)
    return result
  }
}

/** Returns the message of a pasted log line, or else the whole query. */
function messageOf(query: string): string {
  return /"msg": ?"((?:[^"\\]|\\.)+)/.exec(query)?.[1] ?? query
}

/** Returns a name without what readers may omit or add, such as the value of an option. */
function nameOf(text: string): string {
  const name = text.trim().replace(/^rollcall /, '')
  return (/^-[\w-]+/.exec(name)?.[0] ?? name).toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '')
}

function boostOf(entry: SearchEntry | undefined, asked: string): number {
  if (!entry) return 0
  const ofPart = PART_BOOSTS.find(([path]) => path.test(entry.file))?.[1]
  if (ofPart === undefined) return OTHER_BOOST
  const isDefinition = (entry.names ?? [entry.heading]).some((name) => nameOf(name) === asked)
  return isDefinition ? ofPart * DEFINITION_BOOSTS[entry.names ? 'row' : 'heading'] : ofPart
}

function excerptOf(text: string, terms: readonly string[]): string {
  let best = { at: 0, count: 0 }
  for (const { 0: sentence, index: at } of text.matchAll(/\S.*?(?:\.(?= )|$)/g)) {
    const found = new Set(wordsOf(sentence).map(termOf))
    const count = terms.filter((term) => found.has(term)).length
    if (count > best.count) best = { at, count }
  }
  const rest = text.slice(best.at)
  return rest.length > EXCERPT_LENGTH
    ? `${rest.slice(0, EXCERPT_LENGTH).replace(/ \S*$/, '')} …`
    : rest
}
