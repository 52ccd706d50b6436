/* Calls from templates, over any `transport`, until `measure_ms` have passed or `total` calls are sent. Every call is
   awaited and counted. With a `rate` the loop is open: a latency begins when the call is due, even if it is sent later.
   With `warm_ms` the same connections work for so long first; those answers count only in `entries` and `payload_bytes`. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>

#include "modes.h"
#include "options.h"
#include "times.h"
#include "transport.h"

static const uint64_t SECOND_NS = 1000000000u, SILENCE_SECONDS_MAX = 60;

static uint64_t rate, total, started_ns, warm_until_ns, deadline_ns, last_answer_ns;
static bool goes_on_after_refusal;
static uint64_t sent, answered, done, failed, entries, payload_bytes;

static void ended(const pending_call *call, bool ok) {
  last_answer_ns = now_ns();
  answered++;
  if (!ok) {
    failed++;
    return;
  }
  entries += call->size.entries;
  payload_bytes += call->size.payload_bytes;
  if (last_answer_ns < warm_until_ns) return;
  done++;
  times_add(last_answer_ns - call->due_ns);
}

static uint64_t next_due_ns(uint64_t now) { return rate ? started_ns + sent * SECOND_NS / rate : now; }

static bool has_more(uint64_t now) {
  if (failed && !goes_on_after_refusal) return false;
  return total ? sent < total : next_due_ns(now) < deadline_ns;
}

/* Sends the calls that are due. The first connection rotates, so that an open loop uses all of them. */
static void send_due(const transport *t, void **connections, size_t count) {
  uint64_t now = now_ns(), first = sent;
  for (size_t i = 0; i < count; i++) {
    void *connection = connections[(first + i) % count];
    while (has_more(now) && next_due_ns(now) <= now && t->send(connection, next_due_ns(now))) sent++;
    t->flush(connection);
  }
}

/* Waits for answers, at most until the next call is due. The timeout of epoll_wait is too coarse for that. */
static int wait_for_events(int epoll, struct epoll_event *ready, int capacity, bool is_full) {
  uint64_t now = now_ns(), due = next_due_ns(now);
  if (!rate || is_full || !has_more(now)) return epoll_wait(epoll, ready, capacity, 100);
  uint64_t wait_ns = due > now ? due - now : 0;
  struct timespec timeout = {(time_t)(wait_ns / SECOND_NS), (long)(wait_ns % SECOND_NS)};
  ppoll(&(struct pollfd){.fd = epoll, .events = POLLIN}, 1, &timeout, NULL);
  return epoll_wait(epoll, ready, capacity, 0);
}

static const transport *chosen_transport(void) {
  const char *name = option("transport", 0);
  if (!name || strcmp(name, "grpc") == 0) return &grpc_transport;
  if (strcmp(name, "redis") == 0) return &redis_transport;
  if (strcmp(name, "postgres") == 0) return &postgres_transport;
  if (strcmp(name, "nats") == 0) return &nats_transport;
  fprintf(stderr, "Cannot start: the transport is one of grpc, redis, postgres, nats\n");
  exit(2);
}

int agents_main(void) {
  const transport *t = chosen_transport();
  size_t count = (size_t)option_number("connections", 1), length_max = templates_read();
  int calls_max = (int)option_number("streams", 1), epoll = epoll_create1(0);
  void **connections = calloc(count, sizeof *connections);
  if (!connections) fail("calloc");
  for (size_t i = 0; i < count; i++) connections[i] = t->open(epoll, option_number("port", 0), calls_max, length_max, ended);
  rate = (uint64_t)option_number("rate", 0);
  goes_on_after_refusal = option_number("may_be_refused", 0);
  total = (uint64_t)option_number("total", 0);
  last_answer_ns = started_ns = now_ns();
  warm_until_ns = started_ns + (uint64_t)option_number("warm_ms", 0) * 1000000u;
  deadline_ns = warm_until_ns + (uint64_t)option_number("measure_ms", 0) * 1000000u;

  struct epoll_event ready[256];
  for (send_due(t, connections, count); answered < sent || has_more(now_ns()); send_due(t, connections, count)) {
    int events = wait_for_events(epoll, ready, 256, sent - answered == count * (size_t)calls_max);
    for (int i = 0; i < events; i++) t->receive(ready[i].data.ptr);
    if (now_ns() - last_answer_ns > SILENCE_SECONDS_MAX * SECOND_NS) {
      fprintf(stderr, "The server answered no call for %lu s\n", SILENCE_SECONDS_MAX);
      return 1;
    }
  }
  printf("{\"done\":%lu,\"failed\":%lu,\"entries\":%lu,\"payload_bytes\":%lu,", done, failed, entries, payload_bytes);
  printf("\"seconds\":%.6f,", (double)(last_answer_ns - warm_until_ns) / 1e9);
  times_print();
  printf("}\n");
  return 0;
}
