import type { Routes } from './route.ts'

export const WATCH_ROUTES = {} satisfies Routes
