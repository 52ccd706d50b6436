version: v2
modules:
  - path: proto
lint:
  use: [STANDARD, COMMENT_RPC, COMMENT_SERVICE]
  except:
    # GetResponse and the like are fixed by the first implementation.
    - RPC_REQUEST_RESPONSE_UNIQUE
    # Watch answers WatchEvent, a name fixed by the first implementation.
    - RPC_RESPONSE_STANDARD_NAME
  ignore: [proto/google, proto/grpc]
breaking:
  use: [FILE]
  # 0.7.0 has no go_package. Whoever generated Go from it named the packages with M flags, which still win.
  except: [FILE_SAME_GO_PACKAGE]
  # Spoken between nodes only, which agree on a version when they connect.
  ignore: [proto/converge/peer]
  ignore_only:
    # `related` of 0.7.0 lacks presence. Its encodings are the same, and a caller's explicit false must not erase more.
    FIELD_SAME_CARDINALITY: [proto/converge/ledger/v1/erasure.proto]
