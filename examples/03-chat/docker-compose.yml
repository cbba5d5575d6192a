# The chat in containers: a broker with a volume, and two stateless servers. From this folder:
#
#   docker compose up --build          (with Compose 1: docker-compose up --build)
#
# Then open http://127.0.0.1:4301 and http://127.0.0.1:4302, and talk. In another terminal: docker compose kill chat-1,
# docker compose start chat-1, docker compose pause chat-broker.
# The first build takes a few minutes. docker compose down --volumes removes the containers and their data.
#
# For the core in Python (or typescript): LAB_LANGUAGE=python docker compose up --build

x-node: &node
  image: lab-chat:${LAB_LANGUAGE:-latest}
  pull_policy: never # built here, not published
  init: true
  entrypoint: >-
    with-core node --listen 0.0.0.0 --peer-listen 0.0.0.0
    --peers 1=chat-broker:4311,2=chat-1:4312,3=chat-2:4313

x-server: &server
  <<: *node
  depends_on:
    - chat-broker

services:
  chat-broker:
    <<: *node
    build:
      context: ../..
      args:
        PROGRAMS: examples/03-chat/node
        SYSTEM: 03-chat
        LAB_LANGUAGE: ${LAB_LANGUAGE:-}
    command: --id 1 --port 4303 --data-dir /data/${LAB_LANGUAGE:-}
    volumes:
      - data:/data

  chat-1:
    <<: *server
    command: --id 2 --port 4301 --dashboard-ports ${CHAT_PORT_1:-4301},${CHAT_PORT_2:-4302}
    ports:
      - "127.0.0.1:${CHAT_PORT_1:-4301}:4301"

  chat-2:
    <<: *server
    command: --id 3 --port 4302 --dashboard-ports ${CHAT_PORT_1:-4301},${CHAT_PORT_2:-4302}
    ports:
      - "127.0.0.1:${CHAT_PORT_2:-4302}:4302"

volumes:
  data:
