# A node's HTTP, for people and for tools. Each node serves this file at /openapi.yaml; a test sends it
# thousands of requests drawn from it, and compares every answer with what stands here.
openapi: 3.1.0
info:
  title: A key-value store on a Raft cluster
  version: "1"
  summary: Loses nothing that it has acknowledged as long as a majority of its disks is left.
  description: |
    Any node may be asked; it hands the request on to the leader. Raft-Leader in an answer names the
    leader, if the node that answers knows one.

    Every error is a problem document (RFC 9457). Its member outcome says "not_done" when nothing was
    changed and nothing will be, and "unknown" when nobody can tell. Errors of the host have no such
    member: 403 or 421 (a foreign Origin or Host), 404 (no such path), 405, 408 (the request did not
    arrive whole), 413 (a body above 1 MiB), 417, 431, 501, 505, and 503 (too many connections, or
    the node is stopping). After those below 500 nothing was done; take the others for unknown.

    HEAD is taken wherever GET is. Integers have no exponent. A write is rejected with 400 if it has
    one of these headers and its operation does not list it: If-Match, If-None-Match,
    If-Unmodified-Since, If, Content-Range, Range, Idempotency-Key.
servers: [{url: /}]

paths:
  /kv/{key}:
    parameters: [{$ref: "#/components/parameters/Key"}]
    get:
      operationId: get
      summary: The value of a key
      parameters:
        - name: consistency
          in: query
          description: |
            With linearizable, the value is what the last change before the question left, or a later
            one. With stale, it is what this node has: it may be behind.
          schema: {enum: [linearizable, stale], default: linearizable}
      responses:
        "200":
          description: Its bytes.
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
      summary: Give a key a value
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
        "204": {description: There is no such key now.}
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
      summary: Add to the end of a value, or make the key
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
      summary: Open a session, in which each change is made once however often it is sent
      description: |
        The client numbers its changes 1, 2, 3, ... and has one under way at a time. When there are
        too many sessions, the one that was not used for the longest is closed.
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "201":
          description: It is open.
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
      summary: What this node knows of the cluster
      responses:
        "200":
          description: Its own view; others may have another for a while.
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /log:
    get:
      operationId: log
      summary: The end of this node's log, and what it knows of the others
      responses:
        "200":
          description: What its live page shows beside /cluster.
          content:
            application/json:
              schema:
                type: object
                required: [entries, nodes, told]
                additionalProperties: false
                properties:
                  entries:
                    description: The last few, the oldest first.
                    type: array
                    items:
                      type: object
                      required: [index, term, change]
                      additionalProperties: false
                      properties:
                        index: {type: integer, minimum: 1}
                        term: {type: integer, minimum: 0}
                        change: {type: string, description: For a person.}
                  nodes:
                    description: The other members.
                    type: array
                    items:
                      type: object
                      required: [id, heard]
                      additionalProperties: false
                      properties:
                        id: {$ref: "#/components/schemas/NodeId"}
                        heard: {type: boolean, description: It has said something to this node lately.}
                        match_index:
                          description: Up to where it is known to have the log. Only a leader knows.
                          type: integer
                          minimum: 0
                  told:
                    description: The last lines of the node's story, the oldest first.
                    type: array
                    items:
                      type: object
                      required: [number, at_ms, line]
                      additionalProperties: false
                      properties:
                        number: {type: integer, minimum: 1}
                        at_ms: {type: integer, minimum: 0, description: Since 1970.}
                        line: {type: string}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /cluster/members:
    post:
      operationId: change_members
      summary: Take members in, let them go, or change their roles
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
        "204": {description: "The members have changed; or, if several do, the cluster is on its way to it."}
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
      summary: Let a member go
      responses:
        "204": {description: "It belongs to the cluster no more, or never did: whoever had no answer may ask again."}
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
      summary: Let another voter lead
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
        "204": {description: It leads.}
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
      summary: Is the node well?
      responses:
        "200":
          description: It is. See /ready for whether it can serve requests.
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
      summary: Can this node serve requests?
      responses:
        "200":
          description: It can.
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
            It cannot. The reason is bootstrapping, not_a_member, no_leader, no_quorum, rolled_back,
            diverged, disk_full or disk_stalled.
          headers:
            Retry-After: {required: true, schema: {type: integer, minimum: 1}, description: Seconds.}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  /metrics:
    get:
      operationId: metrics
      summary: Numbers for Prometheus
      responses:
        "200":
          description: Counters and gauges in Prometheus's text format.
          content: {text/plain; version=0.0.4: {schema: {type: string}}}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /state:
    get:
      operationId: state
      summary: What the node holds
      responses:
        "200":
          description: What /cluster tells, for whom it has voted, its starts, and how much it stores.
          content:
            application/json:
              schema:
                type: object
                required: [cluster, voted_for, incarnation, keys, version]
                additionalProperties: false
                properties:
                  cluster: {$ref: "#/components/schemas/Cluster"}
                  voted_for: {description: 0 for nobody., type: integer, minimum: 0, maximum: 4294967295}
                  incarnation: {type: integer, minimum: 1}
                  keys: {type: integer, minimum: 0}
                  version: {description: Counts the changes of the store., type: integer, minimum: 0}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /openapi.yaml:
    get:
      operationId: openapi
      summary: This document
      responses:
        "200":
          description: As OpenAPI 3.1.
          content: {application/yaml: {schema: {type: object, required: [openapi, paths]}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /:
    get:
      operationId: page
      summary: The live page, for a person
      responses:
        "200":
          description: It shows what /cluster and /log say, and asks again twice a second.
          content: {text/html: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /page.css:
    get:
      operationId: page_style
      summary: Of the live page
      responses:
        "200":
          description: How it looks.
          content: {text/css: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /page.js:
    get:
      operationId: page_script
      summary: Of the live page
      responses:
        "200":
          description: What it does.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /view.js:
    get:
      operationId: page_view
      summary: Of the live page
      responses:
        "200":
          description: How what the node says becomes a picture.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /page/{file}:
    parameters:
      - name: file
        in: path
        required: true
        schema:
          enum: [bar.js, copies.js, events.js, frame.css, links.js, node.js, part.js, parts.css, picture.js, table.js]
    get:
      operationId: page_part
      summary: What the live pages of all systems share
      responses:
        "200":
          description: A script, or how it looks.
          content:
            text/javascript: {schema: {type: string}}
            text/css: {schema: {type: string}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: There is no such file.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "405": {$ref: "#/components/responses/OtherMethod"}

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
      description: Only if there is no such key. Not together with If-Match.
      schema: {const: "*"}
    Session:
      name: Raft-Session
      in: header
      description: The change is one of this session. Only together with Raft-Sequence.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}
    Sequence:
      name: Raft-Sequence
      in: header
      description: The change's number in its session. Only together with Raft-Session.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}
    Cluster:
      name: Raft-Cluster
      in: header
      description: The cluster that opened the session. Any other responds with 410. Requires Raft-Session.
      schema: {type: integer, minimum: 1, maximum: 18446744073709551615}

  requestBodies:
    Value:
      required: false
      description: Any bytes, up to 1 MiB. They are kept as they are.
      content: {application/octet-stream: {schema: {}}}

  headers:
    Version:
      description: Of the key's value. A value of another change never has the same.
      required: true
      schema: {$ref: "#/components/schemas/Version"}
    Leader:
      description: The id of the node that leads, as far as the node that answers knows.
      schema: {$ref: "#/components/schemas/NodeId"}
    RetryAfter:
      description: Seconds.
      required: true
      schema: {type: integer, minimum: 1}

  responses:
    Stored:
      description: It is stored, on a majority of the disks.
      headers:
        ETag: {$ref: "#/components/headers/Version"}
        Raft-Leader: {$ref: "#/components/headers/Leader"}
    BadRequest:
      description: Something in the request cannot be; detail says what. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: There is no such key or member.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path has no such method.
      headers:
        Allow: {required: true, schema: {type: string}, description: Those that it has.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Old:
      description: |
        The session has gone on to a later change. This request changed nothing; if the change was
        sent before, what came of it is not known any more.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Expired:
      description: |
        The session was closed, or never opened. This request changed nothing; if the change was sent
        before, what came of it is not known any more.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Conflict:
      description: The key does not have the version that was expected. Nothing was changed.
      headers:
        ETag:
          description: The version that it has. Without it, there is no such key.
          schema: {$ref: "#/components/schemas/Version"}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: A value is larger than 1 MiB, or all keys and values than 64 MiB. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: Too many requests wait. Nothing was changed; the same may be taken later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    MembersChange:
      description: Another change of the members is under way, or the leader is new. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Later:
      description: There is no leader, or it has changed meanwhile. Nothing was changed; the same may be taken later.
      headers: {Retry-After: {$ref: "#/components/headers/RetryAfter"}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unknown:
      description: No answer came in time. The change may have been made, may still be made, or not.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoRoom:
      description: The leader's disk is full. Nothing was changed; questions are still answered.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Key:
      description: 1 to 512 bytes of UTF-8, but not "." and ".." alone, for in a path they mean something else.
      type: string
      minLength: 1
      maxLength: 512
      pattern: "^(?!\\.{1,2}$)[^\\u0000]+$"
    Version:
      description: As a text in quotes.
      type: string
      pattern: "^\"[1-9][0-9]{0,18}\"$"
    NodeId:
      type: integer
      minimum: 1
      maximum: 4294967295
    Address:
      description: HOST:PORT of its port for other nodes.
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
      type: object
      required: [id, role, term, commit_index, last_applied, last_log_index, members]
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
          description: The number that it got at its founding; missing until this node has heard of that.
        members:
          type: array
          items:
            type: object
            required: [id, role, address]
            additionalProperties: false
            properties:
              id: {$ref: "#/components/schemas/NodeId"}
              role:
                description: A learner has the log and no say; who leaves has a say until all agree on the others.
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
        detail: {type: string, description: A sentence for a person.}
        reason:
          description: Missing where the request did not get as far as the cluster.
          enum: [bad_request, no_such_key, conflict, too_large, unknown, no_leader, not_carried_out,
                 too_busy, invalid, no_room, session_expired, sequence_is_old, members_change,
                 transfer_failed, not_caught_up, bootstrapping, not_a_member, no_quorum, rolled_back,
                 diverged, disk_full, disk_stalled]
        outcome: {enum: [not_done, unknown]}
