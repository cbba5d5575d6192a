# A node's HTTP API. Each node serves this file at /openapi.yaml. A test generates requests from it,
# and checks every response against it.
openapi: 3.1.0
info:
  title: A replicated key-value store
  version: "1"
  summary: Each request chooses a consistency level, which is the number of replicas that take part.
  description: |
    Any node accepts a request. The node coordinates reads itself, and forwards writes to the leader.
    The Store-Leader response header names the leader, if the node can reach a leader.

    Every error is a problem document (RFC 9457). Its outcome field is "not_done" if nothing was or
    will be changed, and "unknown" if the request may take effect. Errors from the HTTP layer have no
    outcome: 403 or 421 (a foreign Origin or Host), 404 (no such path), 405, 408 (an incomplete
    request), 413 (a body above 1 MiB), 417, 431, 501, 505, and 503 (too many connections).
    Those below 500 changed nothing; treat the others as unknown. A node that is stopping may answer
    any request with 503, and with either outcome.

    There are no conditional or partial writes. A PUT or DELETE with If-Match, If-None-Match,
    If-Unmodified-Since, If, Content-Range, Range or Idempotency-Key is rejected with 400.

    HEAD works wherever GET does.
servers: [{url: /}]

paths:
  /kv/{key}:
    parameters:
      - {name: key, in: path, required: true, schema: {$ref: "#/components/schemas/Key"}}
      - name: level
        in: query
        description: |
          The consistency level. A write is acknowledged when it is durable on the leader (one), on a
          majority (quorum), or on all nodes (all). A read returns this node's replica, which may be
          stale (one), or the newest value among a majority or all of the replicas. While a node is
          unreachable, a write at level all has the outcome unknown, and a read at level all is rejected.
        schema: {enum: [one, quorum, all], default: quorum}
      - name: at-least
        in: query
        description: |
          A version of this key that you have seen. A read waits for this version or a newer version.
          A leader that was replaced before this version was written rejects a write.
        schema: {$ref: "#/components/schemas/Version"}
    get:
      operationId: get
      summary: Read a key
      responses:
        "200":
          description: The value.
          headers:
            ETag: {$ref: "#/components/headers/Version"}
            Store-Leader: {$ref: "#/components/headers/Leader"}
          content: {application/octet-stream: {schema: {}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: There is no such key. ETag has the version of its deletion, 0.0 if it was never written.
          headers: {ETag: {$ref: "#/components/headers/Version"}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/TooOld"}
        "507": {$ref: "#/components/responses/NoRoom"}
    put:
      operationId: put
      summary: Write a key
      requestBody:
        required: false
        description: Any bytes, up to 1 MiB, stored unchanged.
        content: {application/octet-stream: {schema: {}}}
      responses:
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}
    delete:
      operationId: delete
      summary: Delete a key, whether or not it exists
      responses:
        "204": {$ref: "#/components/responses/Written"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /cluster:
    get:
      operationId: cluster
      summary: This node's view of the cluster
      responses:
        "200":
          description: Other nodes may temporarily disagree.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /copies:
    get:
      operationId: copies
      summary: List this node's keys and their versions, 100 per page
      parameters:
        - name: after
          in: query
          description: The last key of the previous page.
          schema: {type: string, maxLength: 512}
      responses:
        "200":
          description: The keys, sorted bytewise.
          content:
            application/json:
              schema:
                type: object
                required: [copies, more]
                additionalProperties: false
                properties:
                  more: {type: boolean, description: Whether there is another page.}
                  copies:
                    type: array
                    maxItems: 100
                    items:
                      type: object
                      required: [key, version, deleted, others]
                      additionalProperties: false
                      properties:
                        key: {type: string}
                        version: {$ref: "#/components/schemas/Version"}
                        deleted: {type: boolean}
                        others:
                          description: The other replicas' versions, as far as this node knows. 0.0 means that a replica lacks the key.
                          type: array
                          items:
                            type: object
                            required: [id, version]
                            additionalProperties: false
                            properties:
                              id: {$ref: "#/components/schemas/NodeId"}
                              version: {$ref: "#/components/schemas/Version"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /events:
    get:
      operationId: events
      summary: This node's latest events, such as elections and unreachable peers
      responses:
        "200":
          description: Up to 32 events since the node started, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [events]
                additionalProperties: false
                properties:
                  events:
                    type: array
                    items:
                      type: object
                      required: [number, at_ms, line]
                      additionalProperties: false
                      properties:
                        number: {type: integer, minimum: 1}
                        at_ms: {type: integer, minimum: 0, description: Unix time in milliseconds.}
                        line: {type: string}
                        kind: {type: string, description: "Such as leader or follow. Some events have only a line."}
                        peer: {type: integer, minimum: 1, description: The other node that it concerns.}
                        detail: {type: string}
                        term: {type: integer, minimum: 0, description: The epoch.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /health:
    get:
      operationId: health
      summary: Liveness check
      responses:
        "200":
          description: The node is running. See /ready for whether it can serve requests.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                additionalProperties: false
                properties: {status: {enum: [ok, disk_full]}}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /ready:
    get:
      operationId: ready
      summary: Readiness check
      responses:
        "200":
          description: The node can serve reads and writes at level quorum.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                additionalProperties: false
                properties: {status: {const: ready}}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "503":
          description: |
            The node is not ready. The reason is no_cluster, bootstrapping, too_few_nodes, no_leader, disk_full,
            disk_stalled, disk_rolled_back, incompatible_peers or stopping.
          headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  /state:
    get:
      operationId: state
      summary: The node's internal state
      responses:
        "200":
          description: The contents of /cluster, plus a hash of all keys and versions.
          content:
            application/json:
              schema:
                type: object
                required: [cluster, fingerprint]
                additionalProperties: false
                properties:
                  cluster: {$ref: "#/components/schemas/Cluster"}
                  fingerprint: {description: Equal on nodes whose replicas are equal., type: integer, minimum: 0}
        "405": {$ref: "#/components/responses/OtherMethod"}

  # include lib/api/common_paths.yaml
  # include lib/api/dashboard_paths.yaml

components:
  headers:
    Version:
      description: The key's version, in double quotes.
      required: true
      schema: {type: string, pattern: "^\"[0-9]{1,20}\\.[0-9]{1,20}\"$"}
    Leader:
      description: The leader's ID. Absent if this node cannot reach a leader.
      schema: {$ref: "#/components/schemas/NodeId"}
    RetryAfter:
      description: Seconds.
      required: true
      schema: {type: integer, minimum: 1}

  responses:
    Written:
      description: The write is durable on as many replicas as the level requires.
      headers:
        ETag: {$ref: "#/components/headers/Version"}
        Store-Leader: {$ref: "#/components/headers/Leader"}
    BadRequest:
      description: The request is invalid; detail explains why. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path does not support the method.
      headers:
        Allow: {required: true, schema: {type: string}, description: The supported methods.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: The value exceeds 1 MiB, or the store would exceed 256 MiB. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: Too many requests are pending. Nothing was changed; retry later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Later:
      description: |
        The leader is unreachable, or too few replicas are reachable for this level. Nothing was changed;
        retry later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooOld:
      description: |
        The read timed out, because too few replicas responded with a version as new as at-least. The
        write of that version may have been lost with its leader.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unknown:
      description: The request timed out, or the leader changed. The change may or may not have been made, and may still take effect.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoRoom:
      description: A disk that this request needs is full. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Key:
      description: 1 to 512 bytes of UTF-8, except "." and "..", which are special in a path.
      type: string
      minLength: 1
      maxLength: 512
      pattern: "^(?!\\.{1,2}$)[^\\u0000]+$"
    Version:
      description: The epoch of the leader that accepted the write, a dot, and the write's sequence number in that epoch.
      type: string
      pattern: "^(0|[1-9][0-9]{0,18})\\.(0|[1-9][0-9]{0,18})$"
    NodeId: {type: integer, minimum: 1, maximum: 4294967295}

    Cluster:
      description: |
        With the built-in core, only leader can be absent. With --core or --mine, the node omits whatever the core's
        messages have not shown: founded always, and most other fields if the core sends no heartbeats.
      type: object
      required: [id, keys, members]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        role: {enum: [follower, candidate, leader]}
        epoch: {description: The highest epoch that this node has seen., type: integer, minimum: 0}
        leader: {$ref: "#/components/schemas/NodeId"}
        founded: {description: Whether this node belongs to a cluster. A cluster bootstraps once all its nodes are running., type: boolean}
        hears_majority: {description: Whether this node can reach a majority., type: boolean}
        keys: {description: The number of keys on this node. Deleted keys count too., type: integer, minimum: 0}
        members:
          type: array
          items:
            type: object
            required: [id, address]
            additionalProperties: false
            properties:
              id: {$ref: "#/components/schemas/NodeId"}
              address: {type: string}
              heard: {description: Whether this node can reach the member., type: boolean}
              same_copies: {description: Whether the member last reported the same keys and versions as this node has., type: boolean}

    Problem:
      type: object
      required: [type, title, status, detail]
      additionalProperties: false
      properties:
        type: {const: about:blank}
        title: {type: string}
        status: {type: integer, minimum: 400, maximum: 599}
        detail: {type: string, description: A human-readable explanation.}
        reason:
          description: Absent if the HTTP layer rejected the request.
          enum: [bad_request, no_such_key, unknown, no_leader, too_few_nodes, too_old, too_busy, no_room,
                 too_large, invalid, no_cluster, bootstrapping, disk_full, disk_stalled, disk_rolled_back,
                 incompatible_peers, stopping, too_many_connections]
        outcome: {enum: [not_done, unknown]}
