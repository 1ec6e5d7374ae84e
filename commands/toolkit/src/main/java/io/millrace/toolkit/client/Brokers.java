package io.millrace.toolkit.client;

import io.millrace.toolkit.CommandFailure;
import java.util.Collection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// Lists the brokers of a cluster.
public final class Brokers {

  private Brokers() {}

  /// Includes fenced brokers, except on Kafka 3.9, which cannot list them.
  ///
  /// @param subject begins the message of a failure
  public static Collection<Node> registered(String subject, Admin admin) {
    var options = new DescribeClusterOptions().includeFencedBrokers(true);
    try {
      return Failures.await(subject, admin.describeCluster(options).nodes());
    } catch (CommandFailure e) {
      if (e.getCause() instanceof UnsupportedVersionException) {
        return Failures.await(subject, admin.describeCluster().nodes());
      }
      throw e;
    }
  }
}
