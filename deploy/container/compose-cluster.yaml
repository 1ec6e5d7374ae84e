# Three nodes, without authentication: docker compose -f container/compose-cluster.yaml up --wait
# Clients use 127.0.0.1:9092 on the host, and kafka-1:19092 in other containers.
name: millrace-cluster
services:
  kafka-1:
    build: {context: .., dockerfile: container/Containerfile}
    read_only: true
    tmpfs: [/tmp]
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka-1:/var/lib/kafka/data"]
    stop_grace_period: 2m
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://:9092,INTERNAL://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9092,INTERNAL://kafka-1:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
      KAFKA_DEFAULT_REPLICATION_FACTOR: 3
      KAFKA_MIN_INSYNC_REPLICAS: 2
      KAFKA_METRICS_LISTENER: ":9404"
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:9404/readyz"]
      interval: 2s
      start_period: 1m
  kafka-2:
    build: {context: .., dockerfile: container/Containerfile}
    read_only: true
    tmpfs: [/tmp]
    ports: ["127.0.0.1:9192:9192"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    stop_grace_period: 2m
    environment:
      KAFKA_NODE_ID: 2
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://:9192,INTERNAL://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9192,INTERNAL://kafka-2:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
      KAFKA_DEFAULT_REPLICATION_FACTOR: 3
      KAFKA_MIN_INSYNC_REPLICAS: 2
      KAFKA_METRICS_LISTENER: ":9404"
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:9404/readyz"]
      interval: 2s
      start_period: 1m
  kafka-3:
    build: {context: .., dockerfile: container/Containerfile}
    read_only: true
    tmpfs: [/tmp]
    ports: ["127.0.0.1:9292:9292"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    stop_grace_period: 2m
    environment:
      KAFKA_NODE_ID: 3
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: HOST://:9292,INTERNAL://:19092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9292,INTERNAL://kafka-3:19092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
      KAFKA_DEFAULT_REPLICATION_FACTOR: 3
      KAFKA_MIN_INSYNC_REPLICAS: 2
      KAFKA_METRICS_LISTENER: ":9404"
    healthcheck:
      test: [CMD, curl, -fsS, "http://127.0.0.1:9404/readyz"]
      interval: 2s
      start_period: 1m
volumes:
  kafka-1:
  kafka-2:
  kafka-3:
