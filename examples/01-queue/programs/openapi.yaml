# The broker's HTTP, for people and for tools. The broker serves this file at /openapi.yaml; a test
# sends it thousands of requests drawn from it, and compares every answer with what stands here.
openapi: 3.1.0
info:
  title: A task queue
  version: "1"
  summary: Keeps each task until a worker has done it.
  description: |
    A producer puts tasks into a queue, which comes into being with its first task. A worker leases
    a task for a time, does it, and acks it with the token of that lease; when the lease ends first,
    somebody else gets the task.

    HEAD is taken wherever GET is. Integers have no exponent. Every error is a problem document
    (RFC 9457). Beside those that stand here, any request may be told, as over any HTTP: 403 or 421
    (a foreign Origin or Host), 408 (it did not arrive whole), 413 (a body above 1 MiB), 417, 431,
    501, 505, 503 (too many connections, a stalled disk, or the broker is stopping) and 504 (timed
    out; the outcome is unknown). A write with a conditional or range header gets 400, and one with
    a Content-Encoding gets 415.
servers: [{url: /}]

paths:
  /queues:
    get:
      operationId: list_queues
      summary: Every queue, by name
      responses:
        "200":
          description: The queues.
          content:
            application/json:
              schema:
                type: object
                required: [queues]
                additionalProperties: false
                properties:
                  queues: {type: array, items: {$ref: "#/components/schemas/Queue"}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /queues/{queue}:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    get:
      operationId: inspect_queue
      summary: How it stands with a queue
      responses:
        "200":
          description: Its settings and counts.
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
    put:
      operationId: set_queue
      summary: Choose a queue's settings, all at once, and make the queue if there is none
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSettings"}}}
      responses:
        "204": {description: They hold from now on.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /queues/{queue}/tasks:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    post:
      operationId: enqueue
      summary: Put tasks into a queue, all of them or none
      description: |
        If the response is lost, the tasks may or may not be stored. For an hour, a retry with the same
        idempotency_key returns the original id. A single task may carry its key in the
        Idempotency-Key header instead.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              oneOf:
                - $ref: "#/components/schemas/NewTask"
                - type: object
                  required: [tasks]
                  additionalProperties: false
                  properties:
                    tasks:
                      type: array
                      minItems: 1
                      maxItems: 100
                      items: {$ref: "#/components/schemas/NewTask"}
      responses:
        "201":
          description: They are durable. The ids, in the order of the tasks.
          content:
            application/json:
              schema:
                type: object
                required: [ids]
                additionalProperties: false
                properties:
                  ids:
                    type: array
                    minItems: 1
                    maxItems: 100
                    items: {$ref: "#/components/schemas/TaskId"}
          links:
            Look:
              operationId: look_at_task
              parameters: {queue: $request.path.queue, task: $response.body#/ids/0}
            Lease: {operationId: lease, parameters: {queue: $request.path.queue}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /queues/{queue}/leases:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    post:
      operationId: lease
      summary: Take tasks out of a queue for a time; if there are none, wait for one
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [worker]
              additionalProperties: false
              properties:
                worker: {$ref: "#/components/schemas/Name"}
                max: {type: integer, minimum: 1, maximum: 100, default: 1}
                visibility_ms: {$ref: "#/components/schemas/VisibilityMs"}
                wait_ms: {type: integer, minimum: 0, maximum: 30000, default: 0}
      responses:
        "200":
          description: The tasks that the worker now holds; none when there was nothing until the wait ended.
          content:
            application/json:
              schema:
                type: object
                required: [tasks]
                additionalProperties: false
                properties:
                  tasks:
                    type: array
                    maxItems: 100
                    items: {$ref: "#/components/schemas/LeasedTask"}
          links:
            Ack:
              operationId: ack
              parameters: {queue: $request.path.queue, task: $response.body#/tasks/0/id}
              requestBody: {lease: $response.body#/tasks/0/lease}
            Nack:
              operationId: nack
              parameters: {queue: $request.path.queue, task: $response.body#/tasks/0/id}
              requestBody: {lease: $response.body#/tasks/0/lease}
            Extend:
              operationId: extend
              parameters: {queue: $request.path.queue, task: $response.body#/tasks/0/id}
              requestBody: {lease: $response.body#/tasks/0/lease}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}

  /queues/{queue}/acks:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    post:
      operationId: ack_many
      summary: These tasks are done; each is judged by itself
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [tasks]
              additionalProperties: false
              properties:
                tasks:
                  type: array
                  minItems: 1
                  maxItems: 100
                  items:
                    type: object
                    required: [id, lease]
                    additionalProperties: false
                    properties:
                      id: {$ref: "#/components/schemas/TaskId"}
                      lease: {$ref: "#/components/schemas/LeaseToken"}
      responses:
        "200":
          description: Those that are completed now, and those of which nothing changed.
          content:
            application/json:
              schema:
                type: object
                required: [done, refused]
                additionalProperties: false
                properties:
                  done: {type: array, items: {$ref: "#/components/schemas/TaskId"}}
                  refused:
                    type: array
                    items:
                      type: object
                      required: [id, reason]
                      additionalProperties: false
                      properties:
                        id: {$ref: "#/components/schemas/TaskId"}
                        reason: {enum: [no_such_task, stale_lease]}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/tasks/{task}:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    get:
      operationId: look_at_task
      summary: What is known about a task
      responses:
        "200":
          description: The task. The last 1,000 that were completed can still be looked at.
          content: {application/json: {schema: {$ref: "#/components/schemas/Task"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /queues/{queue}/tasks/{task}/ack:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: ack
      summary: The task is done
      requestBody: {$ref: "#/components/requestBodies/Lease"}
      responses:
        "204": {description: It is completed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/StaleLease"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/tasks/{task}/nack:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: nack
      summary: The task could not be done; somebody else gets it, after a pause
      requestBody: {$ref: "#/components/requestBodies/Lease"}
      responses:
        "204":
          description: It is given back; after its last attempt it is a dead letter.
          links:
            Retry:
              operationId: retry_dead
              parameters: {queue: $request.path.queue, task: $request.path.task}
            Drop:
              operationId: drop_dead
              parameters: {queue: $request.path.queue, task: $request.path.task}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/StaleLease"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/tasks/{task}/extend:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: extend
      summary: The work takes longer; the lease is to end visibility_ms from now
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [lease]
              additionalProperties: false
              properties:
                lease: {$ref: "#/components/schemas/LeaseToken"}
                visibility_ms: {$ref: "#/components/schemas/VisibilityMs"}
      responses:
        "204": {description: It ends then.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/StaleLease"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/dead:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    get:
      operationId: list_dead
      summary: The dead letters of a queue, by id
      parameters:
        - name: after
          in: query
          description: Only ids above this one.
          schema: {type: integer, minimum: 0, maximum: 18446744073709551615, default: 0}
        - name: max
          in: query
          schema: {type: integer, minimum: 1, maximum: 100, default: 100}
      responses:
        "200":
          description: Up to max of them, and whether there are more with higher ids.
          content:
            application/json:
              schema:
                type: object
                required: [tasks, more]
                additionalProperties: false
                properties:
                  tasks:
                    type: array
                    maxItems: 100
                    items: {$ref: "#/components/schemas/Task"}
                  more: {type: boolean}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /queues/{queue}/dead/{task}/retry:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: retry_dead
      summary: Give a dead letter all its attempts again
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "204": {description: It is pending.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/NotFailed"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/dead/{task}:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    delete:
      operationId: drop_dead
      summary: Throw a dead letter away
      responses:
        "204": {description: It is gone.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/NotFailed"}

  /health:
    get:
      operationId: health
      summary: Is the broker well?
      responses:
        "200":
          description: It is.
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
      summary: Can the broker accept tasks?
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
          description: It cannot. The reason is disk_full or disk_stalled.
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
      summary: What the broker holds
      responses:
        "200":
          description: |
            The queues, and a hundred tasks at most, without their payloads: first those that are held, then
            those that wait for their time, both by when that is over; then the oldest of the others. Then what
            the broker was asked since its start: who works, what they hold, and how that ended.
          content:
            application/json:
              schema:
                type: object
                required: [queues, tasks, workers, held, completed, incidents, now_ms]
                additionalProperties: false
                properties:
                  queues: {type: array, items: {$ref: "#/components/schemas/Queue"}}
                  tasks:
                    type: array
                    maxItems: 100
                    items: {$ref: "#/components/schemas/Task"}
                  workers:
                    description: Those that were heard last.
                    type: array
                    maxItems: 100
                    items: {$ref: "#/components/schemas/Worker"}
                  held: {type: array, items: {$ref: "#/components/schemas/HeldTask"}}
                  completed:
                    description: The last of them, and who had them. The newest comes last.
                    type: array
                    maxItems: 20
                    items: {$ref: "#/components/schemas/HeldTask"}
                  incidents:
                    description: Attempts that failed, and what became of their tasks. The newest comes last.
                    type: array
                    maxItems: 30
                    items: {$ref: "#/components/schemas/Incident"}
                  now_ms: {$ref: "#/components/schemas/UnixMs"}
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
          description: It shows what /state and the dead letters say, and asks again twice a second.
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
          description: How what the broker says becomes a picture.
          content: {text/javascript: {schema: {type: string}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /page/{file}:
    parameters:
      - name: file
        in: path
        required: true
        schema:
          enum: [bar.js, cluster.css, cluster.js, dashboard.js, events.js, frame.css, layout.js, links.js, node.js,
            part.js, parts.css, picture.js, ports.json, replicas.js, table.js]
    get:
      operationId: page_part
      summary: What the live pages of all systems share
      responses:
        "200":
          description: A script, or how it looks.
          content:
            text/javascript: {schema: {type: string}}
            text/css: {schema: {type: string}}
            application/json: {schema: {type: array, items: {type: integer}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}

components:
  parameters:
    Queue: {name: queue, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    Task: {name: task, in: path, required: true, schema: {$ref: "#/components/schemas/TaskId"}}

  requestBodies:
    Lease:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [lease]
            additionalProperties: false
            properties: {lease: {$ref: "#/components/schemas/LeaseToken"}}

  responses:
    BadRequest:
      description: Something in the request cannot be; detail says what. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: There is no such queue or task (any more).
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path has no such method.
      headers:
        Allow: {required: true, schema: {type: string}, description: Those that it has.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    StaleLease:
      description: |
        The task is completed, or no longer held under this lease: it is, or will be, somebody
        else's. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFailed:
      description: The task is no dead letter. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: A payload is larger than 64 KiB, or the body than 1 MiB. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: A limit is reached. Nothing was changed; the same may be taken later.
      headers:
        Retry-After: {required: true, schema: {type: integer, minimum: 1}, description: Seconds.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoRoom:
      description: The broker's disk is full. Nothing was changed; acks and nacks are still taken.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Name:
      description: Of a queue or a worker. It does not begin with a dot, for . and .. in a path mean something else.
      type: string
      minLength: 1
      maxLength: 100
      pattern: "^[A-Za-z0-9_-][A-Za-z0-9._-]*$"
    TaskId:
      description: A number, counted from 1, as a text.
      type: string
      pattern: "^(0|[1-9][0-9]{0,18})$"
    LeaseToken:
      description: Proves that a task was given to whoever shows it. Never given twice.
      type: string
      pattern: "^(0|[1-9][0-9]{0,18})-(0|[1-9][0-9]{0,18})$"
    Count:
      description: Of a queue's tasks.
      type: integer
      minimum: 0
      maximum: 100000
    UnixMs:
      description: Milliseconds since 1970, by the broker's clock.
      type: integer
      minimum: 0
    VisibilityMs:
      description: For how long a task is its worker's alone.
      type: integer
      minimum: 1
      maximum: 3600000
      default: 30000

    NewTask:
      type: object
      required: [payload]
      additionalProperties: false
      properties:
        payload:
          description: Any JSON, up to 64 KiB and 31 levels deep. It is kept byte for byte.
        delay_ms:
          description: Nobody gets the task before.
          type: integer
          minimum: 0
          maximum: 604800000
          default: 0
        max_attempts:
          description: Then it is a dead letter. Left out, the queue's setting.
          type: integer
          minimum: 1
          maximum: 100
        idempotency_key:
          description: The task is stored once, however often the key is sent.
          type: string
          minLength: 1
          maxLength: 200
          pattern: "^[!-~]+$"

    LeasedTask:
      type: object
      required: [id, lease, attempt, max_attempts, expires_at_ms, payload]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/TaskId"}
        lease: {$ref: "#/components/schemas/LeaseToken"}
        attempt: {type: integer, minimum: 1, maximum: 100}
        max_attempts: {type: integer, minimum: 1, maximum: 100}
        expires_at_ms: {$ref: "#/components/schemas/UnixMs"}
        payload: {}

    Task:
      description: What does not apply to its state is left out.
      type: object
      required: [id, queue, state, attempts, max_attempts, enqueued_at_ms]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/TaskId"}
        queue: {$ref: "#/components/schemas/Name"}
        state: {enum: [pending, processing, completed, failed]}
        attempts: {type: integer, minimum: 0, maximum: 100}
        max_attempts: {type: integer, minimum: 1, maximum: 100}
        enqueued_at_ms: {$ref: "#/components/schemas/UnixMs"}
        not_before_ms: {$ref: "#/components/schemas/UnixMs"}
        expires_at_ms: {$ref: "#/components/schemas/UnixMs"}
        worker: {$ref: "#/components/schemas/Name"}
        ended_at_ms: {$ref: "#/components/schemas/UnixMs"}
        reason: {description: How a failed one ended., enum: [nacked, expired]}
        payload: {}
        payload_text: {$ref: "#/components/schemas/PayloadText"}

    PayloadText:
      description: |
        In lists: the payload as it came, of a long one the first 200 bytes and "…". For people: a program that
        reads JSON as JavaScript does rounds large numbers.
      type: string

    Worker:
      type: object
      required: [worker, queue, heard_at_ms, asking]
      additionalProperties: false
      properties:
        worker: {$ref: "#/components/schemas/Name"}
        queue: {$ref: "#/components/schemas/Name"}
        heard_at_ms: {$ref: "#/components/schemas/UnixMs"}
        asking: {type: boolean, description: Whether it waits for a task.}

    HeldTask:
      type: object
      required: [id, queue, worker, attempt, max_attempts, heard_at_ms, expires_at_ms, payload_text]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/TaskId"}
        queue: {$ref: "#/components/schemas/Name"}
        worker: {$ref: "#/components/schemas/Name"}
        attempt: {type: integer, minimum: 1, maximum: 100}
        max_attempts: {type: integer, minimum: 1, maximum: 100}
        heard_at_ms:
          description: When the worker took it, or last asked for more time.
          type: integer
          minimum: 0
        expires_at_ms: {$ref: "#/components/schemas/UnixMs"}
        payload_text: {$ref: "#/components/schemas/PayloadText"}

    Incident:
      type: object
      required: [at_ms, turn, task]
      additionalProperties: false
      properties:
        at_ms: {$ref: "#/components/schemas/UnixMs"}
        turn:
          description: |
            The worker said nothing until its lease was over (expired), or could not do the task (returned); a
            worker got it for another attempt (leased), and was done (completed); somebody whose lease was over
            came back with it (late). A worker got it while another had it (shared): that broker is wrong.
          enum: [expired, returned, leased, completed, late, shared]
        task: {$ref: "#/components/schemas/HeldTask"}

    NewSettings:
      description: What is left out is for the broker to choose.
      type: object
      additionalProperties: false
      properties:
        max_length:
          description: Tasks that are not completed, dead letters included.
          type: integer
          minimum: 1
          maximum: 100000
        max_attempts: {type: integer, minimum: 1, maximum: 100}
        dead_letters_to:
          description: Null, left out, or this queue's own name, dead letters stay in it.
          oneOf: [{$ref: "#/components/schemas/Name"}, {type: "null"}]

    Queue:
      type: object
      required: [queue, settings, pending, delayed, processing, completed, failed, dropped,
                 waiting, oldest_ms]
      additionalProperties: false
      properties:
        queue: {$ref: "#/components/schemas/Name"}
        settings:
          type: object
          required: [max_length, max_attempts]
          additionalProperties: false
          properties:
            max_length: {type: integer, minimum: 1, maximum: 100000}
            max_attempts: {type: integer, minimum: 1, maximum: 100}
            dead_letters_to: {$ref: "#/components/schemas/Name"}
        pending: {$ref: "#/components/schemas/Count"}
        delayed: {$ref: "#/components/schemas/Count"}
        processing: {$ref: "#/components/schemas/Count"}
        completed: {type: integer, minimum: 0}
        failed: {$ref: "#/components/schemas/Count"}
        dropped: {type: integer, minimum: 0}
        waiting: {type: integer, minimum: 0, maximum: 1000}
        oldest_ms: {type: integer, minimum: 0}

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
          description: Missing where the request did not get as far as the queue.
          enum: [bad_name, bad_request, payload_too_large, no_such_queue, no_such_task,
                 stale_lease, queue_full, too_many_queues, too_many_leases, too_many_waiting,
                 too_many_keys, not_failed, no_room, disk_full, disk_stalled, unknown]
        outcome:
          description: Whether the request may have taken effect. Not every problem has it.
          enum: [not_done, unknown]
