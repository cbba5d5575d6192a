# The store in containers: three nodes, each with its own volume. From this folder:
#
#   docker compose up --build          (with Compose 1: docker-compose up --build)
#
# In another terminal: docker compose kill store-3, docker compose start store-3, docker compose pause store-2.
# The first build takes a few minutes. docker compose down --volumes removes the containers and their data.
#
# For the core in Python (or typescript): LAB_LANGUAGE=python docker compose up --build

x-node: &node
  image: lab-store:${LAB_LANGUAGE:-latest}
  pull_policy: never # built here, not published
  init: true
  entrypoint: >-
    with-core node --listen 0.0.0.0 --peer-listen 0.0.0.0 --data-dir /data/${LAB_LANGUAGE:-}
    --peers 1=store-1:4211,2=store-2:4212,3=store-3:4213
    --dashboard-ports ${STORE_PORT_1:-4201},${STORE_PORT_2:-4202},${STORE_PORT_3:-4203}

x-other: &other
  <<: *node
  depends_on:
    - store-1

services:
  store-1:
    <<: *node
    build:
      context: ../..
      args:
        PROGRAMS: examples/02-store/node
        SYSTEM: 02-store
        LAB_LANGUAGE: ${LAB_LANGUAGE:-}
    command: --id 1
    ports:
      - "127.0.0.1:${STORE_PORT_1:-4201}:4201"
    volumes:
      - data-1:/data

  store-2:
    <<: *other
    command: --id 2
    ports:
      - "127.0.0.1:${STORE_PORT_2:-4202}:4202"
    volumes:
      - data-2:/data

  store-3:
    <<: *other
    command: --id 3
    ports:
      - "127.0.0.1:${STORE_PORT_3:-4203}:4203"
    volumes:
      - data-3:/data

volumes:
  data-1:
  data-2:
  data-3:
