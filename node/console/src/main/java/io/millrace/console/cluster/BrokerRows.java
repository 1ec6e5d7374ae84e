package io.millrace.console.cluster;

import io.millrace.admin.health.QuorumStatus;
import io.millrace.admin.health.QuorumView;
import io.millrace.console.call.Call;
import io.millrace.console.call.Coverage;
import io.millrace.console.call.Routes;
import io.millrace.console.cluster.BrokerRow.Disk;
import io.millrace.console.figures.Cluster;
import io.millrace.console.figures.Rates;
import io.millrace.console.figures.TopicShapes.Tally;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// The call `brokers`: who is there, with their disks, and the quorum.
final class BrokerRows {

  private final NodeView node;
  private final Cluster cluster;
  private final DiskPace pace = new DiskPace();
  private volatile List<Integer> lastVoters = List.of();

  BrokerRows(NodeView node, Cluster cluster) {
    this.node = node;
    this.cluster = cluster;
  }

  void addTo(Routes routes) {
    routes.get("brokers", this::answer);
  }

  record Voter(int id, @Nullable Long behind) {}

  /// @param state `active`, `no-majority` or `unknown`
  record Quorum(
      String state, @Nullable String reason, @Nullable Integer leader, List<Voter> voters) {}

  record Brokers(List<BrokerRow> rows, @Nullable Quorum quorum, Coverage coverage) {}

  private void answer(Call call) throws IOException, InterruptedException {
    cluster.prefetch();
    Sight sight = Sight.of(call.visitor(), node);
    List<BrokerRow> rows = rows(sight);
    call.answer(
        new Brokers(
            rows,
            sight.cluster() ? quorum() : null,
            Coverage.without(
                    rows.stream()
                        .filter(it -> it.state().equals("down"))
                        .map(BrokerRow::id)
                        .toList())
                .and(
                    Coverage.filtered(
                            "Disks, traffic and controllers need the permission DESCRIBE on the cluster. Leaders and replicas are those of the topics that you may see.")
                        .when(!sight.cluster()))));
  }

  private Quorum quorum() throws InterruptedException {
    return switch (cluster.quorumStatus()) {
      case QuorumStatus.Active(QuorumView view, var _, var _) -> {
        lastVoters = view.voters().stream().map(QuorumView.Member::id).toList();
        yield new Quorum(
            "active",
            null,
            view.leader(),
            view.voters().stream().map(it -> new Voter(it.id(), it.lag())).toList());
      }
      case QuorumStatus.NoLeader _ ->
          new Quorum(
              "no-majority",
              "No majority: this node cannot reach an active controller.",
              null,
              knownVoters());
      case QuorumStatus.TimedOut _, QuorumStatus.Unknown _ ->
          new Quorum("unknown", "The active controller does not respond.", null, knownVoters());
    };
  }

  /// Those that a leader has named last, or else the configured and registered controllers.
  private List<Voter> knownVoters() {
    Set<Integer> ids = new TreeSet<>(lastVoters);
    if (ids.isEmpty()) {
      ids.addAll(node.config().quorumVoters().keySet());
      ids.addAll(node.image().cluster().controllers().keySet());
    }
    return ids.stream().map(id -> new Voter(id, null)).toList();
  }

  List<BrokerRow> rows(Sight sight) throws InterruptedException {
    boolean wide = sight.cluster();
    Map<Integer, Tally> tallies =
        wide ? cluster.topics().ofBrokers() : cluster.topics().ofBrokers(sight::topic);
    Map<Integer, Map<String, LogDirDescription>> disks = cluster.disks();
    int controller = cluster.quorum().map(QuorumView::leader).orElse(-1);
    List<BrokerRow> rows = new ArrayList<>();
    for (BrokerRegistration broker : new TreeMap<>(node.image().cluster().brokers()).values()) {
      Tally tally = tallies.getOrDefault(broker.id(), Tally.NONE);
      Map<String, LogDirDescription> dirs = disks.get(broker.id());
      Rates rates = wide ? cluster.traffic().ofBroker(broker.id()) : null;
      boolean self = broker.id() == node.config().nodeId();
      rows.add(
          new BrokerRow(
              broker.id(),
              host(broker),
              broker.rack().orElse(null),
              state(broker, dirs != null || self),
              broker.id() == controller,
              tally.leads(),
              tally.replicas(),
              tally.notInSync(),
              dirs == null || !wide ? null : disks(broker.id(), dirs),
              rates == null ? null : rates.in(),
              rates == null ? null : rates.out()));
    }
    return rows;
  }

  private static String state(BrokerRegistration broker, boolean answers) {
    if (broker.inControlledShutdown()) {
      return "stopping";
    }
    return broker.fenced() ? "fenced" : answers ? "up" : "down";
  }

  /// As clients reach it, where that is another way than the nodes'.
  private String host(BrokerRegistration broker) {
    String nodes = node.config().listeners().interBroker().value();
    Endpoint at =
        broker.listeners().values().stream()
            .filter(it -> !it.listener().equals(nodes))
            .findFirst()
            .orElse(broker.listeners().get(nodes));
    return at == null ? "" : Utils.formatAddress(at.host(), at.port());
  }

  private List<Disk> disks(int broker, Map<String, LogDirDescription> dirs) {
    List<Disk> disks = new ArrayList<>();
    dirs.forEach((path, dir) -> {
      if (dir.error() == null && dir.totalBytes().isPresent() && dir.usableBytes().isPresent()) {
        long free = dir.usableBytes().getAsLong();
        disks.add(
            new Disk(
                path, dir.totalBytes().getAsLong() - free, free, pace.fullIn(broker, path, free)));
      }
    });
    return disks;
  }
}
