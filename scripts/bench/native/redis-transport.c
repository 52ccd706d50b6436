#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "link.h"
#include "options.h"
#include "transport.h"

typedef struct {
  link_t link;
  int epoll;
  /* A ring: Redis answers in order. */
  pending_call *calls;
  size_t calls_max, sent, answered;
  uint8_t *request;
  call_ended ended;
} redis_connection;

static void *open_connection(int epoll, long port, int calls_max, size_t length_max, call_ended ended) {
  redis_connection *c = malloc(sizeof *c);
  if (!c) fail("malloc");
  *c = (redis_connection){.epoll = epoll, .calls_max = (size_t)calls_max, .request = malloc(length_max), .ended = ended};
  c->calls = calloc(c->calls_max, sizeof *c->calls);
  if (!c->calls || !c->request) fail("malloc");
  link_open(&c->link, epoll, port, 64 * 1024, c);
  return c;
}

static bool send_request(void *connection, uint64_t due_ns) {
  redis_connection *c = connection;
  if (c->sent - c->answered == c->calls_max) return false;
  pending_call call = {due_ns, templates_next(c->request)};
  c->calls[c->sent++ % c->calls_max] = call;
  link_write(&c->link, c->request, call.size.length);
  return true;
}

static void flush(void *connection) {
  redis_connection *c = connection;
  link_flush(&c->link, c->epoll, c);
}

/* The length of the reply at `bytes`, or 0 if it is incomplete. The id of an entry takes two lines, an error one. */
static size_t reply_length(const uint8_t *bytes, size_t available) {
  const uint8_t *line_end = memchr(bytes, '\n', available);
  if (line_end && bytes[0] == '$') line_end = memchr(line_end + 1, '\n', available - (size_t)(line_end + 1 - bytes));
  return line_end ? (size_t)(line_end + 1 - bytes) : 0;
}

static void receive(void *connection) {
  redis_connection *c = connection;
  link_read(&c->link);
  size_t at = 0;
  for (size_t length; (length = reply_length(c->link.in + at, c->link.in_length - at)) > 0; at += length) {
    c->ended(&c->calls[c->answered++ % c->calls_max], c->link.in[at] == '$');
  }
  link_consume(&c->link, at);
  if (!c->link.closed) return;
  fprintf(stderr, "The server closed a connection\n");
  exit(1);
}

const transport redis_transport = {open_connection, send_request, flush, receive};
