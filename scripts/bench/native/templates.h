/* Requests that all differ, each a copy of a template. In a template, 32 '#' stand for the hex digits of a context,
   and each run of 24 '?' for random hex digits, as in an idempotency key. */
#ifndef TEMPLATES_H
#define TEMPLATES_H

#include <stddef.h>
#include <stdint.h>

typedef struct {
  size_t length;
  uint32_t entries, payload_bytes;
} filled_template;

/* Reads the options `templates`, `contexts` and `in_order`. The file has one record for each template: its length, its
   entries and its payload bytes as 32-bit big-endian numbers, then its bytes. Returns the greatest length. */
size_t templates_read(void);

/* Writes the next request. Template and context are drawn at random, or with `in_order` taken in turn. */
filled_template templates_next(uint8_t *request);

#endif
