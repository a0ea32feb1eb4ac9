/**
 * The editor's theme. The CSS variables of `base.css` are inherited by the editor's shadow root, so
 * one theme serves both light and dark mode.
 *
 * @module
 */

import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { tags } from '@lezer/highlight'

const colour = (name: string): string => `var(--${name})`
/** Mixes a state colour with the text colour. Pure state colours lack contrast for small text. */
const ink = (name: string): string => `color-mix(in srgb, ${colour(name)} 70%, ${colour('text')})`
const tint = (name: string, percent: number): string =>
  `color-mix(in srgb, ${colour(name)} ${percent}%, transparent)`

const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.variableName)], color: colour('accent') },
  { tag: [tags.tagName, tags.heading], color: colour('accent') },
  { tag: [tags.string, tags.attributeValue], color: ink('up') },
  { tag: [tags.number, tags.bool, tags.null, tags.atom, tags.labelName], color: ink('held') },
  { tag: [tags.comment, tags.meta], color: colour('soft') },
])

const frame = EditorView.theme({
  '&': { flex: 1, minWidth: 0, maxHeight: 'inherit' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: 'inherit', flex: 1 },
  '&.cm-editor .cm-content': { padding: '0.5rem 0', caretColor: colour('text') },
  '.cm-gutters': { color: colour('soft'), background: colour('page'), borderColor: colour('line') },
  '.cm-lineNumbers .cm-gutterElement': { padding: '0 0.6rem' },
  '.cm-activeLine, .cm-activeLineGutter': { background: tint('accent', 7) },
  '.cm-specialChar': { color: ink('gone') },
  '.cm-lookAlike': { background: tint('held', 20), outline: `1px solid ${colour('held')}` },
  '.cm-trailingSpace': { background: tint('edge', 30) },
  '.cm-searchMatch': { background: tint('starting', 22) },
  '.cm-searchMatch-selected': { outline: `1px solid ${colour('held')}` },
  '.cm-line[data-fault]': {
    background: tint('gone', 8),
    boxShadow: `inset 3px 0 ${colour('gone')}`,
  },
  '.cm-line[data-fault]::after': {
    content: 'attr(data-fault)',
    display: 'block',
    font: '500 0.78rem / 1.6 Inter, system-ui, sans-serif',
    color: ink('gone'),
  },
  '.cm-line.cm-warning': {
    background: tint('starting', 8),
    boxShadow: `inset 3px 0 ${colour('starting')}`,
  },
  '.cm-line.cm-warning::after': { color: 'inherit' },
  '.cm-panels': { color: 'inherit', background: colour('page'), borderColor: colour('line') },
  '.cm-panel.cm-search, .cm-panel.cm-search :is(input, button, label)': {
    font: '0.8rem Inter, system-ui, sans-serif',
    color: 'inherit',
  },
  '.cm-textfield, .cm-button, .cm-button:active': {
    border: `1px solid ${colour('edge')}`,
    borderRadius: '6px',
    background: colour('surface'),
  },
  '.cm-panel.cm-search [name=close]': { width: '1.5rem', height: '1.5rem' },
})

export const theme: Extension = [frame, syntaxHighlighting(colours)]
