# Five nodes, each with its own volume:
#
#   docker compose up --build          (with Compose 1: docker-compose up --build)
#
# In another terminal: docker compose kill node-1, docker compose start node-1, docker compose pause node-2.
# docker compose down --volumes removes the containers and their data.

x-peers: &peers "--peers=1=node-1:4411,2=node-2:4412,3=node-3:4413,4=node-4:4414,5=node-5:4415"

services:
  node-1:
    build: .
    init: true
    command: [--id=1, *peers, --listen=0.0.0.0, --peer-listen=0.0.0.0, --data-dir=/data]
    ports: ["127.0.0.1:${RAFT_PORT_1:-4401}:4401"]
    volumes: ["data-1:/data"]

  node-2:
    build: .
    init: true
    command: [--id=2, *peers, --listen=0.0.0.0, --peer-listen=0.0.0.0, --data-dir=/data]
    ports: ["127.0.0.1:${RAFT_PORT_2:-4402}:4402"]
    volumes: ["data-2:/data"]

  node-3:
    build: .
    init: true
    command: [--id=3, *peers, --listen=0.0.0.0, --peer-listen=0.0.0.0, --data-dir=/data]
    ports: ["127.0.0.1:${RAFT_PORT_3:-4403}:4403"]
    volumes: ["data-3:/data"]

  node-4:
    build: .
    init: true
    command: [--id=4, *peers, --listen=0.0.0.0, --peer-listen=0.0.0.0, --data-dir=/data]
    ports: ["127.0.0.1:${RAFT_PORT_4:-4404}:4404"]
    volumes: ["data-4:/data"]

  node-5:
    build: .
    init: true
    command: [--id=5, *peers, --listen=0.0.0.0, --peer-listen=0.0.0.0, --data-dir=/data]
    ports: ["127.0.0.1:${RAFT_PORT_5:-4405}:4405"]
    volumes: ["data-5:/data"]

volumes:
  data-1:
  data-2:
  data-3:
  data-4:
  data-5:
