#include <stdlib.h>

#include "h2.h"
#include "options.h"
#include "transport.h"

enum { ENVELOPE_PREFIX = 5 };

typedef struct {
  pending_call call;
  uint8_t *request;
  size_t received;
  call_ended ended;
} slot;

static h2_head head;
static size_t answer_min;

static void data(h2_stream *stream, const uint8_t *bytes, size_t length) {
  (void)bytes;
  ((slot *)stream->owner)->received += length;
}

/* A refused call ends with trailers alone, without a message. */
static void closed(h2_stream *stream, bool ok) {
  slot *s = stream->owner;
  s->ended(&s->call, ok && s->received > ENVELOPE_PREFIX + answer_min);
}

static const h2_events events = {.data = data, .closed = closed};

static void *open_connection(int epoll, long port, int calls_max, size_t length_max, call_ended ended) {
  blob first = option_file("first", 0), again = option_file("again", 0);
  head = (h2_head){first.bytes, again.bytes, first.length, again.length};
  answer_min = (size_t)option_number("answer_min", 0);
  h2_connection *c = malloc(sizeof *c);
  slot *slots = calloc((size_t)calls_max, sizeof *slots);
  if (!c || !slots) fail("malloc");
  h2_open(c, epoll, port, calls_max, &events);
  for (int i = 0; i < calls_max; i++) {
    slots[i] = (slot){.request = malloc(length_max), .ended = ended};
    if (!slots[i].request) fail("malloc");
    c->streams[i].owner = &slots[i];
  }
  return c;
}

static bool send_request(void *connection, uint64_t due_ns) {
  h2_connection *c = connection;
  for (int i = 0; i < c->streams_count; i++) {
    if (c->streams[i].id) continue;
    slot *s = c->streams[i].owner;
    s->call = (pending_call){due_ns, templates_next(s->request)};
    s->received = 0;
    h2_request(&c->streams[i], &head, s->request, s->call.size.length, true);
    return true;
  }
  return false;
}

static void flush(void *connection) {
  h2_connection *c = connection;
  link_flush(&c->link, c->epoll, c);
}

static void receive(void *connection) { h2_turn(connection); }

const transport grpc_transport = {open_connection, send_request, flush, receive};
