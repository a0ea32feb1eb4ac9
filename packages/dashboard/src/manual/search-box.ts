/**
 * The script of each page of the manual. It loads the text of the manual when the reader first uses
 * the search. Results are written as text, never as HTML.
 *
 * @module
 */

import { SearchIndex, type Hit, type SearchEntry } from './search-index.ts'

/** The script lies in the root of the manual, which may be below any path. */
const ROOT = new URL('.', import.meta.url)

const box = document.querySelector('search')
const input = box?.querySelector('input')
const status = box?.querySelector('output')
const list = box?.querySelector('ol')
let loading: Promise<SearchIndex> | undefined

if (box && input && status && list) {
  const show = (text: string, hits: readonly Hit[] = []): void => {
    status.value = text
    list.replaceChildren(...hits.map(itemOf))
  }
  const search = async (): Promise<void> => {
    if (!loading) show('Loading the index …')
    try {
      const index = await (loading ??= load())
      const query = input.value.trim()
      const hits = index.search(query)
      show(query !== '' && hits.length === 0 ? 'Nothing was found. Try other words.' : '', hits)
    } catch (error) {
      loading = undefined
      show(`The index cannot be loaded (${String(error)}). Type again to retry.`)
    }
  }
  input.addEventListener('focus', () => void search())
  input.addEventListener('input', () => void search())
  input.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && !event.isComposing)
      void search().then(() => list.querySelector('a')?.click())
  })
  // A link within this page loads no new page, so the list of results would stay open.
  list.addEventListener('click', ({ target, ctrlKey, metaKey }) => {
    if (target instanceof HTMLAnchorElement && !ctrlKey && !metaKey) setTimeout(() => show(''))
  })
  document.addEventListener('keydown', (event) => {
    if (event.key !== '/' || event.ctrlKey || event.metaKey || event.target === input) return
    event.preventDefault()
    input.focus()
    input.select()
  })
}

async function load(): Promise<SearchIndex> {
  const answer = await fetch(new URL('search-entries.json', ROOT))
  if (!answer.ok) throw new Error(`status ${answer.status}`)
  // The build writes this file together with the script.
  return await SearchIndex.of((await answer.json()) as SearchEntry[])
}

function itemOf({ file, page, section, heading, row, excerpt }: Hit): HTMLElement {
  const link = elementOf('a', heading)
  link.href = new URL(`${file}#${row ?? section}`, ROOT).href
  const item = elementOf('li', '')
  const part = /^docs\/(\w+)\//.exec(file)?.[1]
  const place = [part, page === heading ? undefined : page].filter((text) => text !== undefined)
  item.append(link, elementOf('small', place.join(' / ')), elementOf('p', excerpt))
  return item
}

function elementOf<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  text: string,
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag)
  element.textContent = text
  return element
}
