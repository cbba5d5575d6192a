# The cluster in containers: five nodes, each with its own volume. From this folder:
#
#   docker compose up --build          (with Compose 1: docker-compose up --build)
#
# In another terminal: docker compose kill node-1, docker compose start node-1, docker compose pause node-2.
# The first build takes a few minutes. docker compose down --volumes removes the containers and their data.
#
# For the core in Python (or typescript): LAB_LANGUAGE=python docker compose up --build

x-node: &node
  image: lab-consensus:${LAB_LANGUAGE:-latest}
  pull_policy: never # built here, not published
  init: true
  entrypoint: >-
    with-core node --listen 0.0.0.0 --peer-listen 0.0.0.0 --data-dir /data/${LAB_LANGUAGE:-}
    --peers 1=node-1:4411,2=node-2:4412,3=node-3:4413,4=node-4:4414,5=node-5:4415
    --dashboard-ports ${CONSENSUS_PORT_1:-4401},${CONSENSUS_PORT_2:-4402},${CONSENSUS_PORT_3:-4403},${CONSENSUS_PORT_4:-4404},${CONSENSUS_PORT_5:-4405}

x-follower: &follower
  <<: *node
  depends_on:
    - node-1

services:
  node-1:
    <<: *node
    build:
      context: ../..
      args:
        PROGRAMS: examples/04-consensus/node
        SYSTEM: 04-consensus
        LAB_LANGUAGE: ${LAB_LANGUAGE:-}
    command: --id 1
    ports:
      - "127.0.0.1:${CONSENSUS_PORT_1:-4401}:4401"
    volumes:
      - data-1:/data

  node-2:
    <<: *follower
    command: --id 2
    ports:
      - "127.0.0.1:${CONSENSUS_PORT_2:-4402}:4402"
    volumes:
      - data-2:/data

  node-3:
    <<: *follower
    command: --id 3
    ports:
      - "127.0.0.1:${CONSENSUS_PORT_3:-4403}:4403"
    volumes:
      - data-3:/data

  node-4:
    <<: *follower
    command: --id 4
    ports:
      - "127.0.0.1:${CONSENSUS_PORT_4:-4404}:4404"
    volumes:
      - data-4:/data

  node-5:
    <<: *follower
    command: --id 5
    ports:
      - "127.0.0.1:${CONSENSUS_PORT_5:-4405}:4405"
    volumes:
      - data-5:/data

volumes:
  data-1:
  data-2:
  data-3:
  data-4:
  data-5:
