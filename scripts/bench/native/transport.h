/* A connection that carries several calls at a time, whatever its protocol. */
#ifndef TRANSPORT_H
#define TRANSPORT_H

#include "templates.h"

typedef struct {
  uint64_t due_ns;
  filled_template size;
} pending_call;

typedef void (*call_ended)(const pending_call *call, bool ok);

typedef struct {
  /* Returns the connection, which is also the owner of its epoll events. */
  void *(*open)(int epoll, long port, int calls_max, size_t length_max, call_ended ended);
  /* Queues the next request of the templates; false if `calls_max` calls are unanswered. */
  bool (*send)(void *connection, uint64_t due_ns);
  void (*flush)(void *connection);
  void (*receive)(void *connection);
} transport;

/* Unary calls with the header blocks of the options `first` and `again`. */
extern const transport grpc_transport;

/* Pipelined commands. */
extern const transport redis_transport;

/* Pipelined executions of the statement that the option `greeting` prepares, each in its own transaction. */
extern const transport postgres_transport;

/* Messages that JetStream acknowledges. */
extern const transport nats_transport;

#endif
