#include "templates.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "options.h"

enum { CONTEXT_DIGITS = 32, UNIQUE_DIGITS = 24, RECORD_HEADER = 12 };

typedef struct {
  const uint8_t *bytes;
  filled_template size;
  size_t context_at, unique_count, *unique_at;
} template;

static template *templates;
static uint64_t count, contexts, requests, state;
static bool in_order;

/* The finalizer of SplitMix64, a bijection: different numbers give different context ids. */
static uint64_t scramble(uint64_t value) {
  value ^= value >> 30;
  value *= 0xbf58476d1ce4e5b9u;
  value ^= value >> 27;
  value *= 0x94d049bb133111ebu;
  return value ^ (value >> 31);
}

static uint64_t next_random(void) {
  state += 0x9e3779b97f4a7c15u;
  return scramble(state);
}

static void write_hex(uint8_t *to, uint64_t value, int digits) {
  for (int i = 0; i < digits; i++) to[i] = (uint8_t)"0123456789abcdef"[value >> 4 * i & 15];
}

static uint32_t read_number(const uint8_t *at) {
  uint32_t value;
  memcpy(&value, at, sizeof value);
  return ntohl(value);
}

/* The offset of the first run of `digits` markers at or after `from`, or the template's length. */
static size_t find_markers(const template *t, size_t from, char marker, size_t digits) {
  char run[CONTEXT_DIGITS];
  memset(run, marker, digits);
  const uint8_t *found = memmem(t->bytes + from, t->size.length - from, run, digits);
  return found ? (size_t)(found - t->bytes) : t->size.length;
}

static template parse(const uint8_t *record) {
  template t = {.bytes = record + RECORD_HEADER, .size = {read_number(record), read_number(record + 4), read_number(record + 8)}};
  t.context_at = find_markers(&t, 0, '#', CONTEXT_DIGITS);
  if (t.context_at == t.size.length) fail("a template has no context");
  t.unique_at = calloc(t.size.length / UNIQUE_DIGITS, sizeof *t.unique_at);
  if (!t.unique_at) fail("calloc");
  for (size_t at = 0; (at = find_markers(&t, at, '?', UNIQUE_DIGITS)) < t.size.length; at += UNIQUE_DIGITS) {
    t.unique_at[t.unique_count++] = at;
  }
  return t;
}

size_t templates_read(void) {
  blob file = option_file("templates", 0);
  for (size_t at = 0; at < file.length; at += RECORD_HEADER + read_number(file.bytes + at)) count++;
  templates = calloc(count, sizeof *templates);
  if (!templates) fail("calloc");
  size_t length_max = 0;
  for (size_t i = 0, at = 0; i < count; at += RECORD_HEADER + templates[i++].size.length) {
    templates[i] = parse(file.bytes + at);
    if (templates[i].size.length > length_max) length_max = templates[i].size.length;
  }
  contexts = (uint64_t)option_number("contexts", 1);
  in_order = option_number("in_order", 0);
  state = scramble(now_ns());
  return length_max;
}

filled_template templates_next(uint8_t *request) {
  const template *t = &templates[(in_order ? requests : next_random()) % count];
  uint64_t first_half = scramble((in_order ? requests : next_random()) % contexts + 1);
  requests++;
  memcpy(request, t->bytes, t->size.length);
  write_hex(request + t->context_at, first_half, CONTEXT_DIGITS / 2);
  write_hex(request + t->context_at + CONTEXT_DIGITS / 2, scramble(first_half), CONTEXT_DIGITS / 2);
  for (size_t i = 0; i < t->unique_count; i++) {
    write_hex(request + t->unique_at[i], next_random(), UNIQUE_DIGITS / 2);
    write_hex(request + t->unique_at[i] + UNIQUE_DIGITS / 2, next_random(), UNIQUE_DIGITS / 2);
  }
  return t->size;
}
