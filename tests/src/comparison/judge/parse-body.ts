/**
 * Parses the body of an HTTP answer into a tree, so that a new field is allowed in every format.
 *
 * @module
 */

import { eventsOf } from '@rollcall/runtime/testing'
import type { Json, JsonObject } from './answer.ts'

/** Returns the tree of a body. A body in an unknown format stays a text. */
export function parseBody(text: string, contentType: string): Json {
  if (contentType.includes('event-stream')) return parseEvents(text)
  if (contentType.includes('ndjson')) return text.trimEnd().split('\n').map(parseJson)
  if (contentType.includes('json')) return parseJson(text)
  if (contentType.includes('xml')) return parseXml(text)
  if (text.startsWith('# HELP ')) return parseMetrics(text)
  return text
}

function parseJson(text: string): Json {
  try {
    return JSON.parse(text) as Json
  } catch {
    return text
  }
}

function parseEvents(text: string): Json {
  return eventsOf(text).map(({ event = null, id = null, data }) => ({
    event,
    id,
    data: parseJson(data),
  }))
}

/** Keeps the name and type of each metric. The samples measure the machine and the moment. */
function parseMetrics(text: string): JsonObject {
  const declarations = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)]
  return Object.fromEntries(declarations.map(([, name = '', type = '']) => [name, type]))
}

interface XmlElement {
  [name: string]: string | XmlElement[]
}

const XML_TOKEN = /<(?<closes>\/?)(?<name>[^\s/>?]+)(?<attributes>[^>]*)>|<\?[^>]*>|(?<text>[^<]+)/g

/** An element has its attributes as `@name`, its text as `#text`, and a list for each child name. */
function parseXml(xml: string): Json {
  const root: XmlElement = {}
  const open = [root]
  for (const { groups = {} } of xml.matchAll(XML_TOKEN)) {
    const { closes, name, attributes = '', text } = groups
    const parent = open.at(-1) ?? root
    if (text?.trim()) parent['#text'] = text
    if (name === undefined) continue
    if (closes) {
      open.pop()
      continue
    }
    const element = parseAttributes(attributes)
    const siblings = parent[name]
    parent[name] = Array.isArray(siblings) ? [...siblings, element] : [element]
    if (!attributes.endsWith('/')) open.push(element)
  }
  return root
}

function parseAttributes(text: string): XmlElement {
  const attributes = [...text.matchAll(/(\S+)="([^"]*)"/g)]
  return Object.fromEntries(attributes.map(([, name, value = '']) => [`@${name}`, value]))
}
