/* Streams acknowledge in any order, so each call has its own reply subject: `r.CONNECTION.SLOT`, with four hex digits each. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "link.h"
#include "options.h"
#include "transport.h"

static const char REPLY_MARKER[] = "r.@@@@.@@@@";
enum { REPLY_LENGTH = sizeof REPLY_MARKER - 1, SLOT_OFFSET = sizeof "r.@@@@." - 1 };

typedef struct {
  pending_call call;
  bool is_busy;
} slot;

typedef struct {
  link_t link;
  int epoll;
  uint16_t number, slots_count;
  slot *slots;
  uint8_t *request;
  call_ended ended;
} nats_connection;

static void flush(void *connection) {
  nats_connection *c = connection;
  link_flush(&c->link, c->epoll, c);
}

static void *open_connection(int epoll, long port, int calls_max, size_t length_max, call_ended ended) {
  static uint16_t opened;
  nats_connection *c = malloc(sizeof *c);
  if (!c) fail("malloc");
  *c = (nats_connection){.epoll = epoll, .number = opened++, .slots_count = (uint16_t)calls_max, .ended = ended};
  c->slots = calloc(c->slots_count, sizeof *c->slots);
  c->request = malloc(length_max);
  if (!c->slots || !c->request) fail("malloc");
  link_open(&c->link, epoll, port, 64 * 1024, c);
  link_await(&c->link);
  char greeting[128];
  int length = sprintf(greeting, "CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB r.%04x.* 1\r\n", c->number);
  link_write(&c->link, greeting, (size_t)length);
  return c;
}

static bool send_request(void *connection, uint64_t due_ns) {
  nats_connection *c = connection;
  for (uint16_t i = 0; i < c->slots_count; i++) {
    if (c->slots[i].is_busy) continue;
    c->slots[i] = (slot){{due_ns, templates_next(c->request)}, true};
    size_t length = c->slots[i].call.size.length;
    uint8_t *marker = memmem(c->request, length, REPLY_MARKER, REPLY_LENGTH);
    if (!marker) fail("a template has no reply subject");
    char subject[sizeof REPLY_MARKER];
    sprintf(subject, "r.%04x.%04x", c->number, i);
    memcpy(marker, subject, REPLY_LENGTH);
    link_write(&c->link, c->request, length);
    return true;
  }
  return false;
}

/* Handles the operation at `text`, and returns its length, or 0 if it is incomplete. */
static size_t take_operation(nats_connection *c, const char *text, size_t available) {
  const char *line_end = memchr(text, '\n', available);
  if (!line_end) return 0;
  size_t line_length = (size_t)(line_end + 1 - text);
  if (text[0] == '-') {
    fprintf(stderr, "The server refused a call: %.*s", (int)line_length, text);
    exit(1);
  }
  if (strncmp(text, "PING", 4) == 0) link_write(&c->link, "PONG\r\n", 6);
  if (strncmp(text, "MSG ", 4) != 0) return line_length;
  size_t body_length = strtoul(memrchr(text, ' ', line_length), NULL, 10);
  if (line_length + body_length + 2 > available) return 0;
  slot *s = &c->slots[strtoul(text + 4 + SLOT_OFFSET, NULL, 16) % c->slots_count];
  s->is_busy = false;
  c->ended(&s->call, !memmem(line_end, body_length, "\"error\"", 7));
  return line_length + body_length + 2;
}

static void receive(void *connection) {
  nats_connection *c = connection;
  link_read(&c->link);
  size_t at = 0;
  for (size_t length; (length = take_operation(c, (char *)c->link.in + at, c->link.in_length - at)) > 0;) at += length;
  link_consume(&c->link, at);
  link_require_open(&c->link);
}

const transport nats_transport = {open_connection, send_request, flush, receive};
