package io.millrace.benchmark.secure;

import io.millrace.benchmark.batch.BatchLoad;
import io.millrace.benchmark.broker.SecuredNode;
import io.millrace.benchmark.load.BatchClients;
import io.millrace.benchmark.load.ClusterAdmin;
import io.millrace.benchmark.load.Limit;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.proc.Meter;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import io.millrace.benchmark.row.Figures;
import io.millrace.benchmark.row.Runner;
import io.millrace.benchmark.row.Trial;
import io.millrace.benchmark.wire.Payload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Small Produce requests of a user with one ACL among many, and of a super user, for whom no ACL
/// is read. They take turns every second on one node.
public final class Acls implements Runner {
  public static final int COUNT = 10_000;
  private static final int PER_REQUEST = 1_000;
  private static final int CONNECTIONS = 16;
  private static final String SETTINGS =
      """
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS;User:root
      """;

  /// Each team has these for a topic of its own.
  private static final List<AclOperation> RIGHTS =
      List.of(
          AclOperation.READ,
          AclOperation.WRITE,
          AclOperation.DELETE,
          AclOperation.DESCRIBE_CONFIGS);

  private final List<ClusterAdmin> users = new ArrayList<>();

  public Acls(Trial trial) throws IOException {
    SecuredNode node = Connections.start(trial, SETTINGS);
    for (String name : List.of("bench", "root")) {
      users.add(
          trial.own(new ClusterAdmin(new ScramUser(name, trial.admin(), node.users()).client())));
    }
    List<AclBinding> all = new ArrayList<>();
    all.add(acl("bench", AclOperation.WRITE, trial.row(), PatternType.PREFIXED));
    for (int i = 1; i < COUNT; i++) {
      String team = "team-" + i / RIGHTS.size();
      all.add(
          acl(team, RIGHTS.get(i % RIGHTS.size()), trial.row() + "-" + team, PatternType.LITERAL));
    }
    for (int i = 0; i < COUNT; i += PER_REQUEST) {
      List<AclBinding> part = all.subList(i, i + PER_REQUEST);
      trial.admin().get("ACLs", it -> it.createAcls(part).all());
    }
    trial
        .admin()
        .await(
            "ACLs", it -> it.describeAcls(AclBindingFilter.ANY).values(), it -> it.size() == COUNT);
  }

  private static AclBinding acl(String user, AclOperation right, String topic, PatternType type) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, type),
        new AccessControlEntry("User:" + user, "*", right, AclPermissionType.ALLOW));
  }

  @Override
  public Measurement run(Trial run) throws IOException {
    List<BatchClients> clients = new ArrayList<>();
    for (ClusterAdmin user : users) {
      Topic topic = user.topic(run.topic(BatchLoad.PARTITIONS).name());
      clients.add(run.own(BatchClients.connect(topic, Payload.SMALL, CONNECTIONS, 0)));
      clients.getLast().produce(1, Limit.seconds(run.scale().warmSeconds()));
    }
    double[] micros = new double[2];
    long[] requests = new long[2];
    Meter whole = run.meter();
    for (int turn = 1; turn <= 4 * run.scale().seconds(); turn++) {
      int user = turn / 2 % 2; // A, B, B, A
      Meter meter = run.meter();
      requests[user] += clients.get(user).produce(1, Limit.seconds(1)).requests();
      micros[user] += 1e6 * meter.stop().brokerCpuSeconds();
    }
    Arrays.setAll(micros, user -> micros[user] / requests[user]);
    return Figures.of(Metric.CLIENT_CPU_PERCENT)
        .measure(whole.stop())
        .with(Metric.CPU_MICROS_PER_REQUEST, micros[0])
        .with(Metric.FREE_MICROS_PER_REQUEST, micros[1])
        .with(Metric.ACLS_PERCENT, 100 * (micros[0] / micros[1] - 1))
        .noting(clients.getFirst().written().at(run.admin()).readBack())
        .noting(clients.getLast().written().readBack());
  }
}
