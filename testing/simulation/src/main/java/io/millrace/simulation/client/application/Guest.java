package io.millrace.simulation.client.application;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.RightsHeld;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SignIn;
import io.millrace.simulation.client.rights.RightsClients;
import io.millrace.simulation.program.Program;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.FetchResponse;

/// Tries to read a topic and its side topic as two authenticated users. It knows the topic ids,
/// leaders and offsets from a privileged connection.
final class Guest extends Application {
  Guest(Program.Client client, Context context) {
    super(client, 0, ClientSoftware.NEWEST, context);
  }

  @Override
  void run() {
    for (String user : List.of(SignIn.CONTRACTOR, RightsClients.STRANGER)) {
      locate(ClusterClient.signedIn(process, cluster.loop(), user, context.bootstrap()));
    }
  }

  private void locate(ClusterClient user) {
    String target = cluster.random().nextInt(3) > 0 ? topic : topic + LinkReport.SIDE_TOPIC_SUFFIX;
    var partition = new TopicPartition(target, anyPartition());
    cluster.refresh(
        List.of(target),
        _ -> {
          int leader = cluster.leader(partition);
          if (leader < 0) {
            repeat(user);
            return;
          }
          user.learnBroker(leader, context.cluster() + leader, SignIn.PORT);
          findStart(leader, partition, start -> fetch(user, leader, partition, start));
        });
  }

  private void fetch(ClusterClient user, int leader, TopicPartition partition, long offset) {
    var request = Requests.fetch(cluster, partition, offset, 1, 0, IsolationLevel.READ_UNCOMMITTED);
    user.at(leader, partition)
        .fetch(
            request,
            data -> {
              if (FetchResponse.recordsSize(data) > 0) {
                if (!user.name().equals(SignIn.CONTRACTOR)) {
                  throw new InvariantBroken(
                      RightsHeld.class,
                      user.name() + " read " + partition + " in " + context.cluster());
                }
                history.readByGuest(context.cluster(), partition.topic());
              }
              repeat(user);
            });
  }

  private void repeat(ClusterClient user) {
    cluster.loop().schedule(context.maxPauseNanos(), () -> pause(() -> locate(user)));
  }
}
