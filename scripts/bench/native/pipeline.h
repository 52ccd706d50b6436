/* A connection to a server that answers pipelined requests in their order. */
#ifndef PIPELINE_H
#define PIPELINE_H

#include "transport.h"

/* Returns the length of the reply at `bytes`, or 0 if it is incomplete. Clears `ok` if the reply is an error. */
typedef size_t (*reply_parser)(const uint8_t *bytes, size_t available, bool *ok);

/* A reply of fewer bytes than the option `answer_min` counts as refused. */
void *pipeline_open(int epoll, long port, int calls_max, size_t length_max, call_ended ended, reply_parser parse);

/* Sends the file of the option `greeting`, and waits for its replies. Ends the process if one is an error. */
void pipeline_greet(void *connection, int replies);

bool pipeline_send(void *connection, uint64_t due_ns);
void pipeline_flush(void *connection);
void pipeline_receive(void *connection);

#endif
