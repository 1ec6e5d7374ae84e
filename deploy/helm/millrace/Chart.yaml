apiVersion: v2
name: millrace
description: A Kafka-compatible event streaming cluster
version: 0.9.0
appVersion: "0.9.0"
kubeVersion: ">=1.27.0-0"
