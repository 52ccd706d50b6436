#include <stdlib.h>
#include <string.h>

#include "pipeline.h"

/* A value of RESP 2: a line, a bulk string, or an array of values. */
static size_t reply_length(const uint8_t *bytes, size_t available, bool *ok) {
  size_t at = 0;
  for (long values = 1; values > 0; values--) {
    const uint8_t *line = bytes + at, *line_end = memchr(line, '\n', available - at);
    if (!line_end) return 0;
    at = (size_t)(line_end + 1 - bytes);
    if (line[0] == '-') *ok = false;
    if (line[0] != '$' && line[0] != '*') continue;
    long count = atol((const char *)line + 1);
    if (count < 0) *ok = false;
    else if (line[0] == '*') values += count;
    else at += (size_t)count + 2;
    if (at > available) return 0;
  }
  return at;
}

static void *open_connection(int epoll, long port, int calls_max, size_t length_max, call_ended ended) {
  return pipeline_open(epoll, port, calls_max, length_max, ended, reply_length);
}

const transport redis_transport = {open_connection, pipeline_send, pipeline_flush, pipeline_receive};
