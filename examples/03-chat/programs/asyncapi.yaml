asyncapi: 3.0.0
info:
  title: The chat
  version: "1"
  description: |
    What is said over the WebSocket /chat of a server, as texts of JSON. The subprotocol is chat.1, or none.

    A client joins rooms and says things. It remembers the log of each room, and the number of the last message that it
    has. After a cut it connects again, to this or another server, and joins with both: then it gets what it has missed,
    and after that what is new, with nothing lost and nothing twice. It says a thing again, with the same id and seen,
    until it is told said, refused or unknown: so it is in the room once. To join a room anew on the same connection, it
    leaves first, and waits for left. If joined names another log, or a last below what the client has, the room has
    begun anew.

    A server closes with 1013 a connection whose next message the room keeps no more, because it read too slowly or the
    room has begun anew, and with 1001 all connections when it stops. Connect again after either. It closes with 1003
    after bytes that are no text, with 1007 after a text that is not UTF-8, and with 1009 after one above 64 KiB.
servers:
  chat-1: {host: 127.0.0.1:4301, protocol: ws, pathname: /chat}
  chat-2: {host: 127.0.0.1:4302, protocol: ws, pathname: /chat}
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
    summary: What a client may say
    channel: {$ref: "#/channels/chat"}
    messages:
      - {$ref: "#/channels/chat/messages/join"}
      - {$ref: "#/channels/chat/messages/leave"}
      - {$ref: "#/channels/chat/messages/say"}
      - {$ref: "#/channels/chat/messages/read"}
  tell:
    action: send
    summary: What a server says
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
    Room: {type: string, minLength: 1, description: At most 64 bytes of UTF-8.}
    Id: {type: string, minLength: 1, description: "At most 64 bytes: 128 random bits or more, in any letters."}
    Number: {type: integer, minimum: 0, maximum: 4294967295}
    Log: {type: integer, minimum: 1, maximum: 4294967295, description: Names the list that numbers count in.}
    Message:
      type: object
      required: [room, number, id, from, text, at]
      properties:
        room: {$ref: "#/components/schemas/Room"}
        number: {$ref: "#/components/schemas/Number"}
        id: {$ref: "#/components/schemas/Id"}
        from: {type: string, description: A name.}
        text: {type: string}
        at: {type: integer, description: "Seconds since 1970, by the broker's clock."}

  messages:
    join:
      summary: Puts this connection into a room. The client has all up to the message after; without it, the last 50 come.
      payload:
        type: object
        required: [type, room, name]
        properties:
          type: {const: join}
          room: {$ref: "#/components/schemas/Room"}
          name: {type: string, minLength: 1, description: At most 64 bytes of UTF-8.}
          log: {$ref: "#/components/schemas/Log"}
          after: {$ref: "#/components/schemas/Number"}

    leave:
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: leave}
          room: {$ref: "#/components/schemas/Room"}

    say:
      payload:
        type: object
        required: [type, room, id, seen, text]
        properties:
          type: {const: say}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}
          seen: {type: integer, description: The last message that the client had when it said this first.}
          text: {type: string, minLength: 1, description: At most 4000 bytes.}

    read:
      summary: Asks for older messages, a page at a time; without before, for the last ones.
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: read}
          room: {$ref: "#/components/schemas/Room"}
          before: {$ref: "#/components/schemas/Number"}

    joined:
      summary: Messages follow, from first on; what the client lacks before is gone. Another log is another list of messages.
      payload:
        type: object
        required: [type, room, log, first, last]
        properties:
          type: {const: joined}
          room: {$ref: "#/components/schemas/Room"}
          log: {$ref: "#/components/schemas/Log"}
          first: {$ref: "#/components/schemas/Number"}
          last: {$ref: "#/components/schemas/Number"}

    left:
      payload:
        type: object
        required: [type, room]
        properties:
          type: {const: left}
          room: {$ref: "#/components/schemas/Room"}

    said:
      summary: It is in the room, on disk.
      payload:
        type: object
        required: [type, room, id, number]
        properties:
          type: {const: said}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}
          number: {$ref: "#/components/schemas/Number"}

    page:
      payload:
        type: object
        required: [type, messages]
        properties:
          type: {const: page}
          messages: {type: array, items: {$ref: "#/components/schemas/Message"}}

    refused:
      summary: Nothing was done.
      payload:
        type: object
        required: [type, room, id, reason]
        properties:
          type: {const: refused}
          room: {type: string}
          id: {type: string, description: "Of what was to be said, else empty."}
          reason:
            enum: [invalid, too_long, not_in_room, left, too_fast, too_busy, too_many_rooms, room_full, no_space,
                   no_server]

    unknown:
      summary: This may have been said before, so long ago that nobody can tell any more.
      payload:
        type: object
        required: [type, room, id]
        properties:
          type: {const: unknown}
          room: {$ref: "#/components/schemas/Room"}
          id: {$ref: "#/components/schemas/Id"}

    message:
      summary: Somebody has said it.
      payload:
        allOf: [{$ref: "#/components/schemas/Message"}]
        required: [type]
        properties: {type: {const: message}}

    presence:
      summary: Everybody in the room, whole each time.
      payload:
        type: object
        required: [type, room, people, others]
        properties:
          type: {const: presence}
          room: {$ref: "#/components/schemas/Room"}
          people: {type: array, items: {type: string}}
          others: {type: integer, description: Too many to be named.}

    misunderstood:
      summary: That text was none of those that a client may send. Nothing was done.
      payload:
        type: object
        required: [type, detail]
        properties:
          type: {const: misunderstood}
          detail: {type: string}
