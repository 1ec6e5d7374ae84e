/// The handlers of all APIs, one class for each, and what they share.
///
/// | package | APIs |
/// |---|---|
/// | `data` | Produce, Fetch, and others about records and replicas |
/// | `metadata` | Metadata, DescribeTopicPartitions, DescribeCluster |
/// | `config` | settings, loggers, quotas |
/// | `security` | SASL, delegation tokens, ACLs, SCRAM users |
/// | `group` | groups and committed offsets |
/// | `transaction` | transactions and producer ids |
/// | `controller` | what only the active controller can decide |
///
/// A handler reads the published image ([ClusterView]), asks [io.millrace.security.Authorization]
/// before it tells or does anything, and hands changes of the cluster to the controller through a
/// [Forwarder]. It never waits: a response that takes time is given to the
/// [io.millrace.network.request.Responder] later.
///
/// `offload` chooses the thread of each request. Keeps no state but what the class names.
@NullMarked
package io.millrace.server.api;

import org.jspecify.annotations.NullMarked;
