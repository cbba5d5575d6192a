# The queue in containers: a broker, a producer, three workers. From this folder:
#
#   docker compose up --build          (with Compose 1: docker-compose up --build)
#
# In another terminal: docker compose kill broker, docker compose start broker, docker compose stop worker-1.
# The first build takes a few minutes. docker compose down --volumes removes the containers and their data.
#
# For the core and the clients in Python (or typescript): LAB_LANGUAGE=python docker compose up --build

x-worker: &worker
  image: lab-queue:${LAB_LANGUAGE:-latest}
  pull_policy: never # built here, not published
  init: true
  depends_on:
    broker:
      condition: service_healthy

services:
  broker:
    image: lab-queue:${LAB_LANGUAGE:-latest}
    pull_policy: never # built here, not published
    build:
      context: ../..
      args:
        PROGRAMS: broker producer worker
        SYSTEM: 01-queue
        LAB_LANGUAGE: ${LAB_LANGUAGE:-}
    init: true
    command: with-core broker --listen 0.0.0.0 --allow-host broker --data-dir /data/${LAB_LANGUAGE:-}
    ports:
      - "127.0.0.1:${QUEUE_PORT:-4100}:4100"
    volumes:
      - data:/data
    healthcheck:
      test: curl --fail --silent --output /dev/null http://127.0.0.1:4100/health
      interval: 2s
      start_period: 30s

  producer:
    <<: *worker
    command: in-language producer --server broker:4100 --rate 1 --count 999999999

  worker-1:
    <<: *worker
    command: in-language worker --server broker:4100 --name worker-1 --work-ms 1500 --visibility-ms 5000

  worker-2:
    <<: *worker
    command: in-language worker --server broker:4100 --name worker-2 --work-ms 1500 --visibility-ms 5000

  worker-3:
    <<: *worker
    command: in-language worker --server broker:4100 --name worker-3 --work-ms 1500 --visibility-ms 5000

volumes:
  data:
