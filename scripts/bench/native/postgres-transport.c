#include <arpa/inet.h>
#include <string.h>

#include "pipeline.h"

enum { MESSAGE_HEADER = 5, ERROR_RESPONSE = 'E', READY_FOR_QUERY = 'Z' };
/* One for the start of the session, and one for the prepared statement. */
enum { GREETING_REPLIES = 2 };

/* All messages up to ReadyForQuery, which follows the commit. */
static size_t reply_length(const uint8_t *bytes, size_t available, bool *ok) {
  for (size_t at = 0; at + MESSAGE_HEADER <= available;) {
    uint8_t type = bytes[at];
    uint32_t length;
    memcpy(&length, bytes + at + 1, sizeof length);
    at += 1 + (size_t)ntohl(length);
    if (type == ERROR_RESPONSE) *ok = false;
    if (type == READY_FOR_QUERY && at <= available) return at;
  }
  return 0;
}

static void *open_connection(int epoll, long port, int calls_max, size_t length_max, call_ended ended) {
  void *connection = pipeline_open(epoll, port, calls_max, length_max, ended, reply_length);
  pipeline_greet(connection, GREETING_REPLIES);
  return connection;
}

const transport postgres_transport = {open_connection, pipeline_send, pipeline_flush, pipeline_receive};
