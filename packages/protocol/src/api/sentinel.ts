import type { Routes } from './route.ts'

export const SENTINEL_ROUTES = {} satisfies Routes
