package io.millrace.simulation.client.rights;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.RightsHeld;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.RestlessClient;
import java.util.List;

/// Has signed in and has no rights, and tries whatever others may. It knows the topic's name and
/// id, and who leads it. Lives on one loop.
public final class StrangerClient extends RestlessClient {

  private static final long EVERY_NANOS = 30_000_000L;

  private final EventLoop loop;
  private final ClusterClient cluster;
  private final ClusterClient informant;
  private final String topic;
  private long refusals;

  /// @param name that it signs in with
  /// @param listeners where clients sign in
  /// @param bootstrap listeners where everybody may do everything
  StrangerClient(
      World world, List<String> listeners, List<String> bootstrap, String name, String topic) {
    this.loop = world.loops().getFirst();
    this.cluster = ClusterClient.signedIn(world, loop, name, listeners);
    this.informant = new ClusterClient(world, loop, "informant", bootstrap);
    this.topic = topic;
  }

  @Override
  public void start() {
    loop.execute(() -> informant.awaitTopic(topic, this::next));
  }

  private void next() {
    if (isIdle()) {
      return;
    }
    List<StrangerCall> calls = StrangerCall.all(topic, informant.topicId(topic));
    StrangerCall call = calls.get(cluster.random().nextInt(calls.size()));
    cluster.toAny(
        call.api(),
        call.request(),
        answer -> {
          if (answer != null) {
            if (!call.isRefused(answer)) {
              throw RightsHeld.given(cluster.name(), answer);
            }
            refusals++;
          }
        });
    loop.schedule(EVERY_NANOS, this::next);
  }

  long refusals() {
    return refusals;
  }

  @Override
  public String toString() {
    return cluster.name();
  }
}
