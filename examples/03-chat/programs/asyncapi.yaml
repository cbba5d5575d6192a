asyncapi: 3.0.0
info:
  title: The chat
  version: "1"
  description: |
    The WebSocket protocol of a chat server. Every message is a JSON object in a text frame. The subprotocol is chat.1
    or none.

    A client remembers each room's log and the number of the last message it received. After a disconnect, it joins with
    both, at any server, and gets what it missed. If `joined` has a different `log`, or a `last` below the client's, the room was
    reset. A client retries a `say` with the same `id` until it gets `said`, `refused` or `unknown`, so the message is stored
    once. To rejoin a room on the same connection, leave it first and wait for `left`.

    A command with a missing, unknown or wrongly typed field gets `misunderstood`. A command with an empty or overlong string
    gets `refused`. Limits count bytes of UTF-8, so they are stricter than maxLength for text that is not ASCII.

    Close codes: 1001, the server is shutting down; 1013, the client fell behind the retained history, a room was reset,
    or the broker did not respond to a `join` or `say` in time. Reconnect and retry after both. The others are client errors:
    1002, an invalid frame; 1003, a binary frame; 1007, invalid UTF-8; 1009, a message above 64 KiB.
defaultContentType: application/json
servers:
  chat-1: {host: "127.0.0.1:4301", protocol: ws}
  chat-2: {host: "127.0.0.1:4302", protocol: ws}
channels:
  chat:
    address: /chat
    messages:
      join: {$ref: "#/components/messages/join"}
      leave: {$ref: "#/components/messages/leave"}
      say: {$ref: "#/components/messages/say"}
      read: {$ref: "#/components/messages/read"}
      joined: {$ref: "#/components/messages/joined"}
      left: {$ref: "#/components/messages/left"}
      said: {$ref: "#/components/messages/said"}
      page: {$ref: "#/components/messages/page"}
      refused: {$ref: "#/components/messages/refused"}
      unknown: {$ref: "#/components/messages/unknown"}
      message: {$ref: "#/components/messages/message"}
      presence: {$ref: "#/components/messages/presence"}
      misunderstood: {$ref: "#/components/messages/misunderstood"}
operations:
  ask:
    action: receive
    summary: Commands from a client
    channel: {$ref: "#/channels/chat"}
    messages:
      - {$ref: "#/channels/chat/messages/join"}
      - {$ref: "#/channels/chat/messages/leave"}
      - {$ref: "#/channels/chat/messages/say"}
      - {$ref: "#/channels/chat/messages/read"}
  tell:
    action: send
    summary: Responses and events from a server
    channel: {$ref: "#/channels/chat"}
    messages:
      - {$ref: "#/channels/chat/messages/joined"}
      - {$ref: "#/channels/chat/messages/left"}
      - {$ref: "#/channels/chat/messages/said"}
      - {$ref: "#/channels/chat/messages/page"}
      - {$ref: "#/channels/chat/messages/refused"}
      - {$ref: "#/channels/chat/messages/unknown"}
      - {$ref: "#/channels/chat/messages/message"}
      - {$ref: "#/channels/chat/messages/presence"}
      - {$ref: "#/channels/chat/messages/misunderstood"}
components:
  schemas:
    Room: {type: string, minLength: 1, maxLength: 64, description: At most 64 bytes of UTF-8.}
    Id: {type: string, minLength: 1, maxLength: 64, description: "At most 64 bytes: use at least 128 random bits."}
    Number: {type: integer, minimum: 0, maximum: 4294967295}
    Log: {type: integer, minimum: 1, maximum: 4294967295, description: Identifies a room's history.}
    Message:
      type: object
      required: [room, number, id, from, text, at]
      properties:
        room: {$ref: "#/components/schemas/Room"}
        number: {$ref: "#/components/schemas/Number"}
        id: {$ref: "#/components/schemas/Id"}
        from: {type: string, description: The sender's name.}
        text: {type: string}
        at: {type: integer, description: "Seconds since 1970, by the broker's clock."}

  messages:
    join:
      summary: Joins a room and resumes after the sequence number in `after`. Without `after`, the last 50 messages are sent.
      payload:
        type: object
        required: [type, room, name]
        additionalProperties: false
        properties:
          type: {const: join}
          room: {$ref: "#/components/schemas/Room"}
          name: {type: string, minLength: 1, maxLength: 64, description: At most 64 bytes of UTF-8.}
          log: {$ref: "#/components/schemas/Number"}
          after: {$ref: "#/components/schemas/Number"}

    leave:
      summary: Leaves a room. The response is `left`, even if the client had not joined the room.
      payload:
        type: object
        required: [type, room]
        additionalProperties: false
        properties:
          type: {const: leave}
          room: {$ref: "#/components/schemas/Room"}

    say:
      summary: Posts a message to a joined room.
      payload:
        type: object
        required: [type, room, id, seen, text]
        additionalProperties: false
        properties:
          type: {const: say}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}
          seen:
            allOf: [{$ref: "#/components/schemas/Number"}]
            description: >-
              The room's last message when this one was first sent, as far as the client knew from `joined`, `said` and
              `message`. A retry keeps it, or advances it over consecutive messages that have other ids.
              After a reset, a retry sends 0.
          text:
            type: string
            minLength: 1
            maxLength: 4000
            description: At most 4000 bytes, unless the server runs with another --max-text-bytes.

    read:
      summary: Requests one page of history. Without `before`, the page has the latest messages.
      payload:
        type: object
        required: [type, room]
        additionalProperties: false
        properties:
          type: {const: read}
          room: {$ref: "#/components/schemas/Room"}
          before: {$ref: "#/components/schemas/Number"}

    joined:
      summary: Acknowledges a `join`. Messages follow, starting at `first`. Those between `after` and `first` are no longer retained.
      payload:
        type: object
        required: [type, room, log, first, last]
        additionalProperties: false
        properties:
          type: {const: joined}
          room: {$ref: "#/components/schemas/Room"}
          log: {$ref: "#/components/schemas/Log"}
          first: {$ref: "#/components/schemas/Number"}
          last: {$ref: "#/components/schemas/Number"}

    left:
      summary: Acknowledges a `leave`.
      payload:
        type: object
        required: [type, room]
        additionalProperties: false
        properties:
          type: {const: left}
          room: {$ref: "#/components/schemas/Room"}

    said:
      summary: Acknowledges that the message is durable.
      payload:
        type: object
        required: [type, room, id, number]
        additionalProperties: false
        properties:
          type: {const: said}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}
          number: {$ref: "#/components/schemas/Number"}

    page:
      summary: The response to a `read`, oldest message first.
      payload:
        type: object
        required: [type, messages]
        additionalProperties: false
        properties:
          type: {const: page}
          messages: {type: array, items: {$ref: "#/components/schemas/Message"}}

    refused:
      summary: The command was rejected. Nothing was changed.
      payload:
        type: object
        required: [type, room, id, reason]
        additionalProperties: false
        properties:
          type: {const: refused}
          room: {type: string}
          id: {type: string, description: "The id of a rejected say, otherwise empty."}
          reason:
            description: Retry too_fast, too_busy, no_space and no_broker after a delay.
            enum: [invalid, too_long, not_in_room, left, too_fast, too_busy, too_many_rooms, room_full, no_space,
                   no_server, no_broker]

    unknown:
      summary: The outcome of a `say` is unknown. This attempt stored nothing, but the room no longer retains all messages after `seen`, so an earlier attempt may have been stored.
      payload:
        type: object
        required: [type, room, id]
        additionalProperties: false
        properties:
          type: {const: unknown}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}

    message:
      summary: A message in a joined room.
      payload:
        allOf: [{$ref: "#/components/schemas/Message"}]
        required: [type]
        properties: {type: {const: message}}

    presence:
      summary: The complete member list.
      payload:
        type: object
        required: [type, room, people, others]
        additionalProperties: false
        properties:
          type: {const: presence}
          room: {$ref: "#/components/schemas/Room"}
          people: {type: array, items: {type: string}}
          others: {type: integer, description: The number of members omitted from `people`.}

    misunderstood:
      summary: The frame was not a valid command. Nothing was changed.
      payload:
        type: object
        required: [type, detail]
        additionalProperties: false
        properties:
          type: {const: misunderstood}
          detail: {type: string}
