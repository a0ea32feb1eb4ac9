/** The content type of JSON that is sent as text or bytes, equal to the one that the framework sets. */
export const JSON_TYPE = 'application/json; charset=utf-8'
