/**
 * Parts of the requests in the tests of admission.
 *
 * @module
 */

export const TOKEN = 'correct-horse'
export const BEARER = { authorization: `Bearer ${TOKEN}` }
export const PAGE = 'https://page.example'
export const A = '/registry/v1/services/web/instances/a'
