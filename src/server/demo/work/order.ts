/**
 * Made-up orders.
 *
 * @module
 */

import { dateText, dayMs } from "../clock.ts";
import type { SeededRandom } from "../random.ts";
import { tool, type ToolUse } from "./script.ts";

const products = [
  { product: "desk lamp", sku: "LMP-210", price: 49.9 },
  { product: "cast-iron pan", sku: "PAN-028", price: 64 },
  { product: "wool blanket", sku: "BLK-140", price: 89 },
  { product: "coffee grinder", sku: "GRD-075", price: 119.5 },
  { product: "wall shelf", sku: "SHF-090", price: 34.5 },
  { product: "glass teapot", sku: "TEA-012", price: 27.9 },
  { product: "office chair", sku: "CHR-400", price: 249 },
  { product: "kitchen scale", sku: "SCL-005", price: 22.5 },
  { product: "floor fan", sku: "FAN-330", price: 74.9 },
] as const;

export interface Order {
  readonly id: string;
  readonly invoice: string;
  readonly customer: string;
  readonly parcel: string;
  readonly depot: string;
  readonly product: string;
  readonly sku: string;
  readonly quantity: number;
  /** In EUR. */
  readonly total: number;
  readonly placed: string;
  /** A few days after the conversation. */
  readonly due: string;
}

/** Few, so that most of them come back. */
export const customerCount = 16;

export function customerId(index: number): string {
  return `C-${1100 + 46 * index}`;
}

/** Orders with different serials have different numbers. */
export function makeOrder(random: SeededRandom, serial: number, atMs: number): Order {
  const { product, sku, price } = random.pick<(typeof products)[number]>(products);
  const quantity = random.pick([1, 1, 1, 2, 2, 3]);
  return {
    id: String(58_000 + serial),
    invoice: `INV-${21_000 + serial}`,
    customer: customerId(random.integer(0, customerCount - 1)),
    parcel: `P${random.integer(10_000_000, 99_999_999)}`,
    depot: `depot ${random.integer(1, 6)}`,
    product,
    sku,
    quantity,
    total: Math.round(price * quantity * 100) / 100,
    placed: dateText(atMs - random.integer(3, 9) * dayMs),
    due: dateText(atMs + random.integer(1, 4) * dayMs),
  };
}

export function euros(amount: number): string {
  return `${amount.toFixed(2)} EUR`;
}

export function getOrder(order: Order, status: string): ToolUse {
  const { id, customer, sku, product, quantity, total, placed, parcel } = order;
  const items = [{ sku, product, quantity }];
  return tool(
    "get_order",
    { order: id },
    { status, customer, placed, items, total, currency: "EUR", parcel },
  );
}

export function getInvoice({ invoice, id, total, placed }: Order, status: string): ToolUse {
  return tool("get_invoice", { invoice }, { order: id, issued: placed, total, currency: "EUR", status });
}
