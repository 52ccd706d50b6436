# An OpenTelemetry Collector between your applications and Converge Ledger. It drops web and database spans that belong to no chat.
# The manual explains it in docs/operations/team.md#drop-unrelated-spans.
#
#   CONVERGE_LEDGER_URL=http://ledger:8080 CONVERGE_LEDGER_TOKEN=... otelcol --config otel-collector.yaml
#
# The token needs the scope append:otel/*. Add no sampling: turns would be missing, and sums of tokens and cost would be too low.

receivers:
  otlp:
    protocols:
      # In a container, set COLLECTOR_HOST to its address. Whoever reaches these ports can append with the token.
      grpc:
        endpoint: ${env:COLLECTOR_HOST:-localhost}:4317
        # Each call of a model repeats the history, so a batch can exceed the default of 4 MiB.
        max_recv_msg_size_mib: 20
      http:
        endpoint: ${env:COLLECTOR_HOST:-localhost}:4318

processors:
  filter/unrelated:
    # A span stays if the condition cannot be evaluated.
    error_mode: ignore
    # Drops queries, the events of an ASGI server, and GET, HEAD and OPTIONS requests, unless your server has failed to answer one.
    #
    # Other requests, such as POST, stay. The filter sees one span at a time, and such a request may be the root of a turn, or lead
    # from a tool to an agent in another service. To drop one that never does, add it to the first bracket:
    #   or span.attributes["http.route"] == "/api/events"
    #
    # A span also stays if the name of one of its attributes begins with an item of the lists below: those of a conversation or a
    # user, and those of instrumentations for models. Add the names that you gave to "converge-ledger attributes set":
    #   and span.attributes["app.customer"] == nil
    trace_conditions:
      - >-
        (span.attributes["db.system.name"] != nil
        or span.attributes["db.system"] != nil
        or span.attributes["asgi.event.type"] != nil
        or IsMatch(span.attributes["http.request.method"], "^(GET|HEAD|OPTIONS)$")
        or IsMatch(span.attributes["http.method"], "^(GET|HEAD|OPTIONS)$"))
        and not (span.kind == SPAN_KIND_SERVER and span.status.code == STATUS_CODE_ERROR)
        and not IsMatch(Keys(span.attributes), "\"(session[.]id|conversation[.]id|thread_id|user[.]id|user[.]email|enduser[.]|metadata)")
        and not IsMatch(Keys(span.attributes), "\"(gen_ai|llm|ai|openai|anthropic|openinference|traceloop|langfuse|langsmith|litellm)[.]")
        and not IsMatch(Keys(span.attributes), "\"(mlflow|mastra|lmnr|genkit|pydantic_ai|spring[.]ai|gcp[.]vertex[.]agent|db[.]vector)[.:]")
        and not IsMatch(Keys(span.attributes), "\"(input[.]value|output[.]value|agent|tool|graph[.]node|embedding|retrieval|reranker)")
        and not IsMatch(Keys(span.attributes), "\"(request_data|response_data|final_result|all_messages_events|operation[.]cost)")

  # A repeated request costs the ledger nearly as much as the first, so a larger batch that times out hardly gets further.
  batch:
    send_batch_size: 512
    send_batch_max_size: 512

exporters:
  otlp_http/ledger:
    endpoint: ${env:CONVERGE_LEDGER_URL}
    headers:
      Authorization: Bearer ${env:CONVERGE_LEDGER_TOKEN}
    timeout: 60s
    # Outlasts a restart of the ledger, which stores a repeated span once. The queue is in the Collector's memory.
    retry_on_failure:
      enabled: true
      max_elapsed_time: 15m
    sending_queue:
      enabled: true
      num_consumers: 2
      queue_size: 5000

service:
  pipelines:
    traces:
      receivers: [otlp]
      processors: [filter/unrelated, batch]
      exporters: [otlp_http/ledger]
    # Some instrumentations send the messages of a call as log records.
    logs:
      receivers: [otlp]
      processors: [batch]
      exporters: [otlp_http/ledger]
