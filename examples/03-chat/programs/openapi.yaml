openapi: 3.1.0
info:
  title: The chat
  version: "1"
  description: >-
    The HTTP API of a chat node. Clients chat over a WebSocket at /chat, which /asyncapi.yaml
    describes. Every error is a problem document (RFC 9457).
servers:
  - url: http://127.0.0.1:4301

paths:
  /chat:
    get:
      operationId: talk
      summary: Upgrade to a WebSocket, with subprotocol chat.1 or none
      responses:
        "101": {description: From now on this connection is a WebSocket.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "426":
          description: The request did not ask for a WebSocket, or asked for another version or subprotocol.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  /rooms:
    get:
      operationId: list_rooms
      summary: List the rooms that have messages
      responses:
        "200":
          description: The first 250 names. A server returns the last list that it received from the broker.
          content:
            application/json:
              schema:
                type: object
                required: [rooms]
                additionalProperties: false
                properties: {rooms: {type: array, maxItems: 250, items: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /rooms/{room}/messages:
    parameters:
      - name: room
        in: path
        required: true
        description: 1 to 64 bytes of UTF-8.
        schema: {type: string, minLength: 1, maxLength: 64}
    get:
      operationId: messages
      summary: Read one page of a room's history
      parameters:
        - name: before
          in: query
          description: Return the messages just before this sequence number. By default, the latest messages.
          schema: {type: integer, minimum: 0, maximum: 4294967295}
      responses:
        "200":
          description: Up to 50 messages, oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/Page"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "421":
          description: This is the broker. Send the request to a server.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "503": {$ref: "#/components/responses/Unavailable"}

  /rooms/{room}:
    parameters:
      - name: room
        in: path
        required: true
        description: 1 to 64 bytes of UTF-8.
        schema: {type: string, minLength: 1, maxLength: 64}
    delete:
      operationId: delete_room
      summary: Delete a room's messages and free its slot (broker only)
      responses:
        "204": {description: The deletion is durable.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "403":
          description: This is a server, so send the request to the broker; or the node runs with --core.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "404":
          description: No room of that name has messages.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504":
          description: The broker's disk did not respond in time. The room may still be deleted.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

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
        "503": {$ref: "#/components/responses/Unavailable"}

  /health:
    get:
      operationId: health
      summary: Liveness check
      responses:
        "200":
          description: The node is running.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                additionalProperties: false
                properties: {status: {enum: [ok, disk_full]}}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /state:
    get:
      operationId: state
      summary: This node's rooms and their members
      responses:
        "200":
          description: The broker lists the rooms that have messages, and a server lists the rooms that its clients have joined. With --core, there is only the role.
          content:
            application/json:
              schema:
                type: object
                required: [role]
                additionalProperties: false
                properties:
                  role: {enum: [broker, server]}
                  rooms: {type: array, items: {$ref: "#/components/schemas/Room"}}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /asyncapi.yaml:
    get:
      operationId: asyncapi
      summary: The WebSocket protocol
      responses:
        "200":
          description: An AsyncAPI document.
          content: {application/yaml: {schema: {}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /client.css:
    get:
      operationId: page_style
      summary: Part of the chat page
      responses:
        "200":
          description: The style sheet.
          content: {text/css: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /client.js:
    get:
      operationId: page_script
      summary: Part of the chat page
      responses:
        "200":
          description: The main script.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /talk.js:
    get:
      operationId: page_talk
      summary: Part of the chat page
      responses:
        "200":
          description: The chat protocol.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /connection.js:
    get:
      operationId: page_connection
      summary: Part of the chat page
      responses:
        "200":
          description: Reconnects and heartbeats.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /messages.js:
    get:
      operationId: page_messages
      summary: Part of the chat page
      responses:
        "200":
          description: The message list.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /sidebar.js:
    get:
      operationId: page_sidebar
      summary: Part of the chat page
      responses:
        "200":
          description: The lists of rooms and members.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  # include lib/api/common_paths.yaml

components:
  responses:
    BadRequest:
      description: The request is invalid; detail explains why. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    Unavailable:
      description: The reason is no_broker, too_busy, disk_full, disk_stalled, incompatible_peers or stopping. Nothing was changed.
      headers: {Retry-After: {required: true, schema: {const: 1}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path does not support the method. The Allow header lists the supported methods.
      headers: {Allow: {required: true, schema: {type: string}}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Page:
      type: object
      required: [messages]
      additionalProperties: false
      properties:
        messages: {type: array, maxItems: 50, items: {$ref: "#/components/schemas/Message"}}
    Message:
      type: object
      required: [room, number, id, from, text, at]
      additionalProperties: false
      properties:
        room: {type: string}
        number: {type: integer, minimum: 1, description: "The sequence number in its room: 1, 2, 3 and so on, without gaps."}
        id: {type: string}
        from: {type: string, description: The sender's name.}
        text: {type: string}
        at: {type: integer, description: Seconds since 1970.}
    Room:
      type: object
      required: [room, first, last, people]
      additionalProperties: false
      properties:
        room: {type: string}
        first: {type: integer, description: The number of the oldest message that this node retains.}
        last: {type: integer}
        people: {type: array, items: {type: string}}
        connections: {type: integer, description: Servers only.}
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
          enum: [bad_request, no_web_socket, too_busy, no_server, no_broker, broker_only, no_such_room, disk_full,
                 disk_stalled, incompatible_peers, shipped_core_only, stopping, unknown, too_many_connections]
        outcome: {enum: [not_done, unknown]}
