# One node, without authentication: docker compose -f container/compose.yaml up --wait
# Clients use 127.0.0.1:9092 on the host, and kafka:19092 in other containers.
name: millrace
services:
  kafka:
    build: {context: .., dockerfile: container/Containerfile}
    read_only: true
    tmpfs: [/tmp]
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka:/var/lib/kafka/data"]
    stop_grace_period: 2m
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://:9092,INTERNAL://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9092,INTERNAL://kafka:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_METRICS_LISTENER: ":9404"
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:9404/readyz"]
      interval: 2s
      start_period: 1m
volumes:
  kafka:
