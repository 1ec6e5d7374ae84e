package io.millrace.benchmark.secure;

import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.load.ClosedLoop;
import io.millrace.benchmark.load.Ledger;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.proc.ProcStat;
import io.millrace.benchmark.proc.ProcessSnapshot;
import io.millrace.benchmark.proc.Usage;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.ProduceRow;
import io.millrace.benchmark.row.ReadBack;
import io.millrace.benchmark.row.Topic;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Link;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/// Small produce requests of a user whose right is one ACL among many, and the same of a super
/// user, for whom no ACL is looked at. They take turns every second on the same topic and node, so
/// that what differs is the ACLs alone.
public final class AclsRow extends SecuredRow {
  private static final int CONNECTIONS = 16;

  private final Payload payload = Payload.random(100, 1);
  private final ScramUser user = new ScramUser("bench");
  private final ScramUser root = new ScramUser("root");

  @Override
  protected String settings() {
    return """
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:ANONYMOUS;User:root
    """;
  }

  @Override
  protected Link.Entrance entrance(SecuredNode node) {
    return () -> user.enter(node.users());
  }

  @Override
  protected void prepare(Trial trial, SecuredNode node) throws IOException {
    user.create(node);
    root.create(node);
    Acls.create(node.broker().address(), "User:bench", trial.row());
  }

  @Override
  protected Measurement run(Trial trial, SecuredNode node) throws IOException {
    Topic topic = Topic.create(trial, trial.row(), ProduceRow.PARTITIONS);
    Ledger acknowledged = new Ledger(ProduceRow.PARTITIONS);
    try (ClosedLoop judged = loop(() -> user.enter(node.users()), topic, acknowledged);
        ClosedLoop free = loop(() -> root.enter(node.users()), topic, acknowledged)) {
      Cost withAcls = new Cost(judged, node);
      Cost without = new Cost(free, node);
      judged.run(Limit.seconds(trial.scale().warmSeconds()));
      free.run(Limit.seconds(trial.scale().warmSeconds()));
      Meter meter = trial.meter();
      for (int i = 0; i < 2 * trial.scale().seconds(); i++) {
        (i % 2 == 0 ? withAcls : without).add(1);
        (i % 2 == 0 ? without : withAcls).add(1);
      }
      Usage usage = trial.stop(meter);
      Map<Metric, Double> values = new EnumMap<>(Metric.class);
      values.put(Metric.CPU_MICROS_PER_REQUEST, withAcls.micros());
      values.put(Metric.FREE_MICROS_PER_REQUEST, without.micros());
      values.put(Metric.ACLS_PERCENT, 100 * (withAcls.micros() / without.micros() - 1));
      values.put(Metric.CLIENT_CPU_PERCENT, 100 * usage.clientCpuSeconds() / usage.seconds());
      String checked = ReadBack.check(topic, acknowledged);
      topic.delete();
      return new Measurement(values, usage.foreign(), checked);
    }
  }

  private ClosedLoop loop(Link.Entrance entrance, Topic topic, Ledger acknowledged) {
    return ProduceRow.loop(entrance, topic, acknowledged, payload, CONNECTIONS, 1);
  }

  /// What the requests of one user have cost the broker so far.
  private static final class Cost {
    private final ClosedLoop loop;
    private final SecuredNode node;
    private long ticks;
    private long requests;

    Cost(ClosedLoop loop, SecuredNode node) {
      this.loop = loop;
      this.node = node;
    }

    void add(double seconds) {
      long before = ProcessSnapshot.cpuTicks(node.broker().pid());
      requests += loop.run(Limit.seconds(seconds)).requests();
      ticks += ProcessSnapshot.cpuTicks(node.broker().pid()) - before;
    }

    double micros() {
      return 1e6 * ticks / ProcStat.TICKS_PER_SECOND / requests;
    }
  }
}
