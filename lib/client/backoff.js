export const defaultBackoff = { firstMs: 100, maxMs: 1000 };
