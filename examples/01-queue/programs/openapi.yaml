# The broker's HTTP API, which the broker serves at /openapi.yaml. A test generates thousands of
# requests from this file and checks every response against it.
openapi: 3.1.0
info:
  title: A task queue
  version: "1"
  summary: Stores each task until a worker acknowledges it.
  description: |
    A producer enqueues tasks, and a queue is created with its first task. A worker leases a task,
    processes it, and acks it with the lease's token. If the lease expires first, the task is
    redelivered.

    HEAD is accepted wherever GET is. Integers have no exponent. Every error is a problem document
    (RFC 9457). Besides the responses listed here, any request may get 403 or 421 (a foreign
    Origin or Host), 408 (an incomplete request), 413 (a body above 1 MiB), 417, 431,
    501, 505, 503 (too many connections, a stalled disk, or the broker is stopping) and 504 (timed
    out; the outcome is unknown). A write with a conditional or range header gets 400, and one with
    a Content-Encoding gets 415.
servers: [{url: /}]

paths:
  /queues:
    get:
      operationId: list_queues
      summary: List the queues by name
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
      summary: Get a queue's status
      responses:
        "200":
          description: Its settings and counts.
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
    put:
      operationId: set_queue
      summary: Replace a queue's settings, creating the queue if necessary
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSettings"}}}
      responses:
        "204": {description: The new settings are in effect.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "429": {$ref: "#/components/responses/TooMany"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /queues/{queue}/tasks:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    post:
      operationId: enqueue
      summary: Enqueue tasks atomically
      description: |
        If the response is lost, the tasks may or may not be stored. For an hour (--key-window-ms), a retry with
        the same idempotency_key and the same payload returns the original id. A single task may carry its key
        in the Idempotency-Key header instead.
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
          description: The tasks are durable. Their ids are in the order of the request.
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
        "422": {$ref: "#/components/responses/KeyReused"}
        "429": {$ref: "#/components/responses/TooMany"}
        "507": {$ref: "#/components/responses/NoRoom"}

  /queues/{queue}/leases:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    post:
      operationId: lease
      summary: Lease tasks, waiting for one if the queue is empty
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
          description: The tasks that the worker now holds; empty if the wait timed out.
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
      summary: Ack several tasks, each accepted or rejected individually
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
          description: The tasks that are now completed, and those whose ack was rejected.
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
      summary: Get a task
      responses:
        "200":
          description: The task. The last 1,000 completed tasks remain available.
          content: {application/json: {schema: {$ref: "#/components/schemas/Task"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}

  /queues/{queue}/tasks/{task}/ack:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: ack
      summary: Ack a task
      requestBody: {$ref: "#/components/requestBodies/Lease"}
      responses:
        "204": {description: The task is completed.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/StaleLease"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/tasks/{task}/nack:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    post:
      operationId: nack
      summary: Nack a task, so that it is redelivered after a backoff
      requestBody: {$ref: "#/components/requestBodies/Lease"}
      responses:
        "204":
          description: The task is requeued, or becomes a dead letter if that was its last attempt.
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
      summary: Extend a lease to visibility_ms from now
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
        "204": {description: The lease was extended.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/StaleLease"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/dead:
    parameters: [{$ref: "#/components/parameters/Queue"}]
    get:
      operationId: list_dead
      summary: List a queue's dead letters by id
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
          description: Up to max dead letters, and whether there are more with higher ids.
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
      summary: Retry a dead letter, resetting its attempts
      requestBody:
        required: false
        content: {application/json: {schema: {type: object, additionalProperties: false}}}
      responses:
        "204": {description: The task is pending again.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/NotFailed"}
        "413": {$ref: "#/components/responses/TooLarge"}

  /queues/{queue}/dead/{task}:
    parameters: [{$ref: "#/components/parameters/Queue"}, {$ref: "#/components/parameters/Task"}]
    delete:
      operationId: drop_dead
      summary: Delete a dead letter
      responses:
        "204": {description: The dead letter was deleted.}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/NotFound"}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "409": {$ref: "#/components/responses/NotFailed"}

  /health:
    get:
      operationId: health
      summary: Liveness check
      responses:
        "200":
          description: The broker is running.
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
          description: The broker can accept tasks.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                additionalProperties: false
                properties: {status: {const: ready}}
        "405": {$ref: "#/components/responses/OtherMethod"}
        "503":
          description: The broker cannot accept tasks. The reason is disk_full, disk_stalled or stopping.
          headers:
            Retry-After: {required: true, schema: {type: integer, minimum: 1}, description: Seconds.}
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  /state:
    get:
      operationId: state
      summary: The broker's state, for the dashboard
      responses:
        "200":
          description: |
            The queues and up to a hundred tasks, without payloads: leased tasks first, then delayed ones, both
            ordered by deadline, then the oldest of the rest. Also the activity since the broker started: the
            workers, their leases, and the outcome of each attempt.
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
                    description: The most recently seen workers.
                    type: array
                    maxItems: 100
                    items: {$ref: "#/components/schemas/Worker"}
                  held:
                    description: The five leases that end first, for up to a hundred pairs of a worker and a queue.
                    type: array
                    maxItems: 500
                    items: {$ref: "#/components/schemas/HeldTask"}
                  completed:
                    description: The most recent ones and their workers, newest last.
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

  # include lib/api/common_paths.yaml
  # include lib/api/dashboard_paths.yaml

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
      description: The request is invalid; detail says why. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFound:
      description: The queue or task does not exist, or no longer does.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    OtherMethod:
      description: This path does not support the method.
      headers:
        Allow: {required: true, schema: {type: string}, description: The supported methods.}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    StaleLease:
      description: |
        The task is completed, or no longer held under this lease, so another worker has it or
        will get it. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NotFailed:
      description: The task is not a dead letter. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooLarge:
      description: A payload exceeds 64 KiB, or the body exceeds 1 MiB. Nothing was changed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    KeyReused:
      description: An idempotency key was already used with another payload. No task of the request was stored.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    TooMany:
      description: A limit is reached. Nothing was changed; retry later.
      headers:
        Retry-After:
          required: true
          schema: {type: integer, minimum: 1}
          description: Seconds. For too_many_keys, the time until enough keys have expired; otherwise 1.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    NoRoom:
      description: The broker's disk is full. Nothing was changed; acks and nacks are still accepted.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}

  schemas:
    Name:
      description: The name of a queue or a worker. It must not begin with a dot, because . and .. are special in paths.
      type: string
      minLength: 1
      maxLength: 100
      pattern: "^[A-Za-z0-9_-][A-Za-z0-9._-]*$"
    TaskId:
      description: A number from 1, as a string.
      type: string
      pattern: "^(0|[1-9][0-9]{0,18})$"
    LeaseToken:
      description: A token that identifies one lease of a task. Tokens are never reused.
      type: string
      pattern: "^(0|[1-9][0-9]{0,18})-(0|[1-9][0-9]{0,18})$"
    Count:
      description: A number of tasks in a queue.
      type: integer
      minimum: 0
      maximum: 100000
    UnixMs:
      description: Milliseconds since 1970, by the broker's clock.
      type: integer
      minimum: 0
    VisibilityMs:
      description: The duration of the lease.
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
          description: The delay before the task becomes available.
          type: integer
          minimum: 0
          maximum: 604800000
          default: 0
        max_attempts:
          description: Attempts before the task becomes a dead letter. Defaults to the queue's setting.
          type: integer
          minimum: 1
          maximum: 100
        idempotency_key:
          description: Retries with the same key store the task only once. With other bytes as its payload, a key gets 422.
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
      description: Fields that do not apply to the task's state are omitted.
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
        reason: {description: Why the last attempt failed., enum: [nacked, expired]}
        payload: {}
        payload_text: {$ref: "#/components/schemas/PayloadText"}

    PayloadText:
      description: |
        In lists, the payload as received, truncated to 200 bytes and "…". This is for display, because
        JSON parsers such as JavaScript's round large numbers.
      type: string

    Worker:
      type: object
      required: [worker, queue, heard_at_ms, asking]
      additionalProperties: false
      properties:
        worker: {$ref: "#/components/schemas/Name"}
        queue: {$ref: "#/components/schemas/Name"}
        heard_at_ms: {$ref: "#/components/schemas/UnixMs"}
        asking: {type: boolean, description: Whether it is waiting for a task.}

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
        leases_of_worker:
          description: How many the worker holds in this queue. Present only if `held` omits some of them.
          type: integer
          minimum: 1
        heard_at_ms:
          description: When the worker leased the task, or last extended the lease.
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
            The lease expired (expired); the worker sent a nack (returned); the task was redelivered (leased)
            and acked (completed); a worker reported after its lease had expired (late); or two workers held
            the task at once (shared), which is a bug in the broker.
          enum: [expired, returned, leased, completed, late, shared]
        task: {$ref: "#/components/schemas/HeldTask"}

    NewSettings:
      description: Omitted settings take the broker's defaults.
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
          description: If this is null, omitted or the queue's own name, dead letters stay in the queue.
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
        detail: {type: string, description: A human-readable explanation.}
        reason:
          description: Absent if the request was rejected before it reached the queue.
          enum: [bad_name, bad_request, payload_too_large, no_such_queue, no_such_task,
                 stale_lease, queue_full, too_many_queues, too_many_leases, too_many_waiting,
                 too_many_keys, not_failed, no_room, key_reused, disk_full, disk_stalled, stopping,
                 unknown, too_many_connections]
        idempotency_key: {type: string, description: "For key_reused, the key."}
        id:
          description: For key_reused, the task that has the key. Absent if the key repeats within the request.
          $ref: "#/components/schemas/TaskId"
        outcome:
          description: Whether the request may have taken effect. Not every problem has it.
          enum: [not_done, unknown]
