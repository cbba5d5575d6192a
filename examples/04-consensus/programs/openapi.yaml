# A node's HTTP API. Each node serves this file at /openapi.yaml. A test generates thousands of requests
# from it, and checks every response against it.
openapi: 3.1.0
info:
  title: A key-value store on a Raft cluster
  version: "1"
  summary: Loses no acknowledged write as long as a majority of its disks survives.
  description: |
    Any node accepts a request and forwards it to the leader. The Raft-Leader response header names
    the leader, if the node knows it.

    Every error is a problem document (RFC 9457). Its outcome field is "not_done" if nothing was or
    will be changed, and "unknown" if the request may take effect. Errors from the HTTP layer have no
    outcome: 403 or 421 (a foreign Origin or Host), 404 (no such path), 405, 408 (an incomplete
    request), 413 (a body above 1 MiB), 417, 431, 501, 505, and 503 (too many connections).
    Those below 500 changed nothing; treat the others as unknown. A node that is stopping may answer
    any request with 503, and with either outcome.

    HEAD works wherever GET does. Integers have no exponent. A write is rejected with 400 if it has
    one of these headers and its operation does not list it: If-Match, If-None-Match,
    If-Unmodified-Since, If, Content-Range, Range, Idempotency-Key.
servers: [{url: /}]

paths:
  /kv/{key}:
    parameters: [{$ref: "#/components/parameters/Key"}]
    get:
      operationId: get
      summary: Read a key
      parameters:
        - name: consistency
          in: query
          description: |
            A linearizable read reflects every write that completed before it began. A stale read uses
            this node's replica, which may lag.
          schema: {enum: [linearizable, stale], default: linearizable}
      responses:
        "200":
          description: The value.
          headers:
            ETag: {$ref: "#/components/headers/Version"}
            Raft-Leader: {$ref: "#/components/headers/Leader"}
          content: {application/octet-stream: {schema: {}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
    put:
      operationId: put
      summary: Write a key
      parameters:
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/IfNoneMatch"
        - $ref: "#/components/parameters/Session"
        - $ref: "#/components/parameters/Sequence"
        - $ref: "#/components/parameters/Cluster"
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "204": {$ref: "#/components/responses/Stored"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Old"}
        "410": {$ref: "#/components/responses/Expired"}
        "412": {$ref: "#/components/responses/Conflict"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}
    delete:
      operationId: delete
      summary: Remove a key
      parameters:
        - $ref: "#/components/parameters/IfMatch"
        - $ref: "#/components/parameters/Session"
        - $ref: "#/components/parameters/Sequence"
        - $ref: "#/components/parameters/Cluster"
      responses:
        "204": {description: The key was deleted or did not exist.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Old"}
        "410": {$ref: "#/components/responses/Expired"}
        "412": {$ref: "#/components/responses/Conflict"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /kv/{key}/append:
    parameters: [{$ref: "#/components/parameters/Key"}]
    post:
      operationId: append
      summary: Append to a value, creating the key if necessary
      parameters:
        - $ref: "#/components/parameters/Session"
        - $ref: "#/components/parameters/Sequence"
        - $ref: "#/components/parameters/Cluster"
      requestBody: {$ref: "#/components/requestBodies/Value"}
      responses:
        "204": {$ref: "#/components/responses/Stored"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/Old"}
        "410": {$ref: "#/components/responses/Expired"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /sessions:
    post:
      operationId: open_session
      summary: Open a session, which deduplicates retried writes
      description: |
        The client numbers its writes 1, 2, 3, ... and has at most one in flight. When there are too
        many sessions, the least recently used one expires.
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "201":
          description: The new session.
          headers:
            Raft-Cluster:
              description: The cluster's ID. Send it with every write in this session.
              schema: {type: string, pattern: "^[0-9]+$"}
          content:
            application/json:
              schema:
                type: object
                required: [session]
                additionalProperties: false
                properties: {session: {type: integer, minimum: 1}}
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

  /log:
    get:
      operationId: log
      summary: This node's latest entries, peers and events
      responses:
        "200":
          description: The dashboard shows this together with /cluster.
          content:
            application/json:
              schema:
                type: object
                required: [entries, nodes, told]
                additionalProperties: false
                properties:
                  entries:
                    description: The latest entries, oldest first.
                    type: array
                    items:
                      type: object
                      required: [index, term, change]
                      additionalProperties: false
                      properties:
                        index: {type: integer, minimum: 1}
                        term: {type: integer, minimum: 0}
                        change: {type: string, description: A human-readable summary.}
                  nodes:
                    description: The other members.
                    type: array
                    items:
                      type: object
                      required: [id, heard]
                      additionalProperties: false
                      properties:
                        id: {$ref: "#/components/schemas/NodeId"}
                        heard: {type: boolean, description: Whether a message from it arrived recently.}
                        match_index:
                          description: The highest index that it has acknowledged. Present only on the leader.
                          type: integer
                          minimum: 0
                  told:
                    description: The node's latest events, oldest first.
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
                        term: {type: integer, minimum: 0, description: The node's term.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /cluster/members:
    post:
      operationId: change_members
      summary: Add or remove members, or change their roles
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
                - $ref: "#/components/schemas/MemberChange"
                - type: object
                  required: [changes]
                  additionalProperties: false
                  properties:
                    changes:
                      type: array
                      minItems: 1
                      maxItems: 15
                      items: {$ref: "#/components/schemas/MemberChange"}
      responses:
        "204": {description: "The new configuration (a joint one, if several voters change) is committed."}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/MembersChange"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /cluster/members/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/NodeId"}}
    delete:
      operationId: remove_member
      summary: Remove a member
      responses:
        "204": {description: "The node was removed or was not a member, so retrying is safe."}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/MembersChange"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /cluster/transfer:
    post:
      operationId: transfer
      summary: Transfer the leadership to another voter
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              additionalProperties: false
              properties: {to: {$ref: "#/components/schemas/NodeId"}}
      responses:
        "204": {description: The leadership was handed over.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/MembersChange"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Later"}
        "504": {$ref: "#/components/responses/Unknown"}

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
          description: The node can serve requests.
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
            The node cannot serve requests.
            The reason is bootstrapping, not_a_member, no_leader, no_quorum, rolled_back,
            diverged, disk_full, disk_stalled, incompatible_peers, catching_up or stopping.
          headers:
            Retry-After: {required: true, schema: {type: integer, minimum: 1}, description: Seconds.}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  /state:
    get:
      operationId: state
      summary: The node's internal state
      responses:
        "200":
          description: The contents of /cluster, plus the node's vote, incarnation and number of keys.
          content:
            application/json:
              schema:
                type: object
                required: [cluster, voted_for, incarnation, keys, version]
                additionalProperties: false
                properties:
                  cluster: {$ref: "#/components/schemas/Cluster"}
                  voted_for: {description: 0 if it has not voted., type: integer, minimum: 0, maximum: 4294967295}
                  incarnation: {type: integer, minimum: 1}
                  keys: {type: integer, minimum: 0}
                  version: {description: The store's latest version., type: integer, minimum: 0}
        "405": {$ref: "#/components/responses/OtherMethod"}

  # include lib/api/common_paths.yaml
  # include lib/api/dashboard_paths.yaml

components:
  parameters:
    Key: {name: key, in: path, required: true, schema: {$ref: "#/components/schemas/Key"}}
    IfMatch:
      name: If-Match
      in: header
      description: Only if the key has this version.
      schema: {$ref: "#/components/schemas/Version"}
    IfNoneMatch:
      name: If-None-Match
      in: header
      description: Only if the key does not exist. Cannot be combined with If-Match.
      schema: {const: "*"}
    Session:
      name: Raft-Session
      in: header
      description: The session that this write belongs to. Requires Raft-Sequence.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}
    Sequence:
      name: Raft-Sequence
      in: header
      description: The write's sequence number in its session. Requires Raft-Session.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}
    Cluster:
      name: Raft-Cluster
      in: header
      description: The cluster that opened the session. Any other responds with 410. Requires Raft-Session.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}

  requestBodies:
    Value:
      required: false
      description: Any bytes, up to 1 MiB, stored unchanged.
      content: {application/octet-stream: {schema: {}}}

  headers:
    Version:
      description: The value's version, which is unique to the write that produced it.
      required: true
      schema: {$ref: "#/components/schemas/Version"}
    Leader:
      description: The leader's ID, as far as this node knows.
      schema: {$ref: "#/components/schemas/NodeId"}
    RetryAfter:
      description: Seconds.
      required: true
      schema: {type: integer, minimum: 1}

  responses:
    Stored:
      description: The write is durable on a majority.
      headers:
        ETag: {$ref: "#/components/headers/Version"}
        Raft-Leader: {$ref: "#/components/headers/Leader"}
    BadRequest:
      description: The request is invalid; detail explains why. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: There is no such key or member.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path does not support the method.
      headers:
        Allow: {required: true, schema: {type: string}, description: The supported methods.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Old:
      description: |
        The session has already used a higher sequence number. This request changed nothing, but the
        outcome of earlier attempts is unknown.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Expired:
      description: |
        The session has expired or was never opened. This request changed nothing, but the outcome
        of earlier attempts is unknown.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Conflict:
      description: The key does not have the expected version. Nothing was changed.
      headers:
        ETag:
          description: The current version. Absent if the key does not exist.
          schema: {$ref: "#/components/schemas/Version"}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: The value would exceed 1 MiB, or the store 64 MiB. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: Too many requests are pending. Nothing was changed; retry later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    MembersChange:
      description: Another membership change is in progress, or the leader is new. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Later:
      description: There is no leader, or it was replaced. Nothing was changed; retry later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unknown:
      description: The request timed out, or the leader changed. It may have taken effect, and still can.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoRoom:
      description: The leader's disk is full, or too many followers are full or unreachable. Nothing was changed; reads still work.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Key:
      description: 1 to 512 bytes of UTF-8, except "." and "..", which are special in a path.
      type: string
      minLength: 1
      maxLength: 512
      pattern: "^(?!\\.{1,2}$)[^\\u0000]+$"
    Version:
      description: A number in double quotes.
      type: string
      pattern: "^\"[1-9][0-9]{0,18}\"$"
    NodeId:
      type: integer
      minimum: 1
      maximum: 4294967295
    Address:
      description: The HOST:PORT on which the node accepts peer connections.
      type: string
      maxLength: 255
      pattern: "^[A-Za-z0-9._:\\[\\]-]+:([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])$"

    MemberChange:
      oneOf:
        - type: object
          required: [id, role, address]
          additionalProperties: false
          properties:
            id: {$ref: "#/components/schemas/NodeId"}
            role: {enum: [voter, learner]}
            address: {$ref: "#/components/schemas/Address"}
        - type: object
          required: [id, role]
          additionalProperties: false
          properties:
            id: {$ref: "#/components/schemas/NodeId"}
            role: {const: none}

    Cluster:
      description: |
        With --core or --mine, the fields are derived from the core's messages and disk writes. Then last_applied is
        absent, role is absent until the core has shown it in this term, and a follower's commit_index is the highest
        entry that it has acknowledged and that the leader has announced as committed.
      type: object
      required: [id, term, commit_index, last_log_index, members]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/NodeId"}
        role: {enum: [follower, candidate, leader]}
        term: {type: integer, minimum: 0}
        leader: {$ref: "#/components/schemas/NodeId"}
        commit_index: {type: integer, minimum: 0}
        last_applied: {type: integer, minimum: 0}
        last_log_index: {type: integer, minimum: 0}
        cluster:
          type: string
          pattern: "^[0-9]+$"
          description: The ID assigned at bootstrap. Absent until this node has received it.
        members:
          type: array
          items:
            type: object
            required: [id, role, address]
            additionalProperties: false
            properties:
              id: {$ref: "#/components/schemas/NodeId"}
              role:
                description: A learner replicates the log but does not vote. A leaving node votes until joint consensus ends.
                enum: [voter, learner, leaving]
              address: {type: string}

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
          enum: [bad_request, no_such_key, conflict, too_large, unknown, no_leader, not_carried_out,
                 too_busy, invalid, no_room, session_expired, sequence_is_old, members_change,
                 transfer_failed, not_caught_up, bootstrapping, not_a_member, no_quorum, rolled_back,
                 diverged, disk_full, disk_stalled, incompatible_peers, catching_up, stopping,
                 too_many_connections]
        outcome: {enum: [not_done, unknown]}
