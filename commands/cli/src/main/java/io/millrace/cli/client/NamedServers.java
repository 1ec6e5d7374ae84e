package io.millrace.cli.client;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.DeadlineAdmin;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/// Bootstrap servers, and where the user has named them.
///
/// @param source such as `-b` or `profile prod`
/// @param stored whether they come from a profile, whose servers may have been replaced since
record NamedServers(String servers, String source, boolean stored) {
  static final String PROPERTY = "bootstrap.servers";

  /// Null if the client properties name none.
  static @Nullable NamedServers in(Map<String, String> properties, String source, boolean stored) {
    String servers = properties.getOrDefault(PROPERTY, "").strip();
    return servers.isEmpty() ? null : new NamedServers(servers, source, stored);
  }

  boolean overlaps(NamedServers other) {
    return !Collections.disjoint(addresses(), other.addresses());
  }

  private List<String> addresses() {
    return Stream.of(servers.split(","))
        .map(it -> it.strip().replaceFirst(".*://", "").toLowerCase(Locale.ROOT))
        .toList();
  }

  /// Different addresses can be brokers or names of one cluster, so both are asked.
  ///
  /// @throws CommandFailure if the clusters differ, or if one is unknown and `other` is not stored
  void requireSameCluster(NamedServers other, Map<String, Object> config) {
    if (overlaps(other)) {
      return;
    }
    Cluster theirs = other.ask(config);
    Cluster ours = theirs == null ? null : ask(config);
    Deadline.current().renew();
    String reason;
    if (ours == null || theirs == null) {
      if (other.stored) {
        return;
      }
      reason = (theirs == null ? other.servers : servers) + " does not tell its cluster";
    } else if (ours.isSame(theirs)) {
      return;
    } else {
      reason = "they belong to different clusters";
    }
    throw CommandFailure.usage(
        "the bootstrap servers disagree: " + this + " and " + other + "; " + reason,
        "name one cluster; -X bootstrap.servers=HOST:PORT replaces the servers of a --command-config file");
  }

  private @Nullable Cluster ask(Map<String, Object> config) {
    Map<String, Object> own = new HashMap<>(config);
    own.put(PROPERTY, servers);
    try {
      new BootstrapCheck(servers, own).requireListener(false);
      try (Admin admin = DeadlineAdmin.create(own)) {
        return Cluster.of(admin);
      }
    } catch (CommandFailure | KafkaException _) {
      return null;
    }
  }

  /// What a cluster says about itself.
  record Cluster(String id, Collection<Node> brokers) {
    private static final int TIMEOUT_MS = 5_000;

    /// Null if it does not respond soon.
    static @Nullable Cluster of(Admin admin) {
      try {
        var described = admin.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS));
        return new Cluster(String.valueOf(described.clusterId().get()), described.nodes().get());
      } catch (ExecutionException _) {
        return null;
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return null;
      }
    }

    /// Clusters from one template often have the same id.
    boolean isSame(Cluster other) {
      return id.equals(other.id) && !Collections.disjoint(brokers, other.brokers);
    }
  }

  @Override
  public String toString() {
    return servers + " (" + source + ")";
  }
}
