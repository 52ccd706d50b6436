import { Database } from "bun:sqlite";
import { readFileSync, writeFileSync } from "node:fs";

/** As SQLite has them here. */
const pageBytes = 4096;
/** The first byte of a page with rows: [b-tree pages](https://www.sqlite.org/fileformat2.html#b_tree_pages) */
const tableLeaf = 0x0d;
/** Where an inner page has the offset of its first cell, which begins with the number of a child. */
const firstCellPointer = 12;

/** Flips the lowest bit of the last byte of the first text in a row that matches; returns that text. */
export function flipBit(file: string, pattern: RegExp): string | undefined {
  const bytes = readFileSync(file);
  for (let number = 2; number * pageBytes <= bytes.length; number += 1) {
    const page = pageOf(bytes, number);
    // Inner pages may still have what was in them when they were leaves.
    const text = page[0] === tableLeaf ? pattern.exec(page.toString("latin1")) : null;
    if (text === null) continue;
    const at = text.index + text[0].length - 1;
    page.writeUInt8(page.readUInt8(at) ^ 1, at);
    writeFileSync(file, bytes);
    return text[0];
  }
  return undefined;
}

/**
 * Overwrites the oldest page of entries, and returns its number; undefined if the entries have one page only. A search for text would
 * not find that page: blocks may be compressed, and SQLite uses freed pages again.
 */
export function overwriteOldestPage(file: string): number | undefined {
  const root = heapRootOf(file);
  const bytes = readFileSync(file);
  let number = root;
  for (let page = pageOf(bytes, number); page[0] !== tableLeaf; page = pageOf(bytes, number))
    number = page.readUInt32BE(page.readUInt16BE(firstCellPointer));
  if (number === root) return undefined;
  pageOf(bytes, number).fill("noise");
  writeFileSync(file, bytes);
  return number;
}

function heapRootOf(file: string): number {
  using db = new Database(file);
  using statement = db.prepare("SELECT rootpage FROM sqlite_schema WHERE name = 'heap'");
  return Number(statement.values()[0]?.[0]);
}

function pageOf(bytes: Buffer, number: number): Buffer {
  return bytes.subarray((number - 1) * pageBytes, number * pageBytes);
}
