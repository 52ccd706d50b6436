#include "pipeline.h"

#include <stdio.h>
#include <stdlib.h>

#include "link.h"
#include "options.h"

/* Holds the longest reply. */
enum { IN_CAPACITY = 512 * 1024 };

typedef struct {
  link_t link;
  int epoll;
  /* A ring of the unanswered calls. */
  pending_call *calls;
  size_t calls_max, sent, answered, answer_min;
  uint8_t *request;
  call_ended ended;
  reply_parser parse;
} pipeline;

void *pipeline_open(int epoll, long port, int calls_max, size_t length_max, call_ended ended, reply_parser parse) {
  pipeline *c = malloc(sizeof *c);
  if (!c) fail("malloc");
  *c = (pipeline){.epoll = epoll, .calls_max = (size_t)calls_max, .request = malloc(length_max), .ended = ended, .parse = parse};
  c->answer_min = (size_t)option_number("answer_min", 0);
  c->calls = calloc(c->calls_max, sizeof *c->calls);
  if (!c->calls || !c->request) fail("malloc");
  link_open(&c->link, epoll, port, IN_CAPACITY, c);
  return c;
}

void pipeline_greet(void *connection, int replies) {
  pipeline *c = connection;
  blob greeting = option_file("greeting", 0);
  link_write(&c->link, greeting.bytes, greeting.length);
  pipeline_flush(c);
  while (replies > 0) {
    bool ok = true;
    size_t length = c->parse(c->link.in, c->link.in_length, &ok);
    if (!ok) {
      fprintf(stderr, "The server refused the greeting\n");
      exit(1);
    }
    if (length == 0) link_await(&c->link);
    else replies--;
    link_consume(&c->link, length);
  }
}

bool pipeline_send(void *connection, uint64_t due_ns) {
  pipeline *c = connection;
  if (c->sent - c->answered == c->calls_max) return false;
  pending_call call = {due_ns, templates_next(c->request)};
  c->calls[c->sent++ % c->calls_max] = call;
  link_write(&c->link, c->request, call.size.length);
  return true;
}

void pipeline_flush(void *connection) {
  pipeline *c = connection;
  link_flush(&c->link, c->epoll, c);
}

void pipeline_receive(void *connection) {
  pipeline *c = connection;
  link_read(&c->link);
  size_t at = 0;
  for (;;) {
    bool ok = true;
    size_t length = c->parse(c->link.in + at, c->link.in_length - at, &ok);
    if (length == 0) break;
    c->ended(&c->calls[c->answered++ % c->calls_max], ok && length >= c->answer_min);
    at += length;
  }
  link_consume(&c->link, at);
  link_require_open(&c->link);
}
