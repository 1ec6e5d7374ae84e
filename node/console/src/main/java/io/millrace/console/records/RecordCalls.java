package io.millrace.console.records;

import io.millrace.admin.client.ClusterClients;
import io.millrace.admin.records.read.ReadPace;
import io.millrace.admin.records.value.Values;
import io.millrace.console.call.ActionGuard;
import io.millrace.console.call.Routes;
import io.millrace.console.figures.Kept;
import io.millrace.console.records.schema.SchemaDecoder;
import java.time.Duration;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.apache.kafka.image.TopicImage;

/// All calls about records.
public final class RecordCalls {

  private static final int MAX_PROBES = 200;
  private static final Duration PROBE_PATIENCE = Duration.ofSeconds(2);

  private final Reading reading;
  private final boolean hasRegistry;
  private final Cache<Uuid, Kept<Boolean>> probes = new LRUCache<>(MAX_PROBES);

  public RecordCalls(ClusterClients clients, RecordSettings settings, ActionGuard guard) {
    hasRegistry = settings.registry() != null;
    reading =
        new Reading(
            clients,
            new ReadPace(settings.readBytesPerSecond()),
            new Values(new SchemaDecoder(settings.registry())),
            settings.masks(),
            guard);
  }

  /// Whether the topic's newest records are known to be dead letters.
  public boolean hasDeadLetters(TopicImage topic) throws InterruptedException {
    Kept<Boolean> probe = probe(topic);
    return probe.isThereWithin(PROBE_PATIENCE) && probe.get();
  }

  private synchronized Kept<Boolean> probe(TopicImage topic) {
    Kept<Boolean> probe = probes.get(topic.id());
    if (probe == null) {
      probe = new Kept<>(1_000, new DeadLetterProbe(reading, topic.name())::hasDeadLetters);
      probes.put(topic.id(), probe);
    }
    return probe;
  }

  /// Adds them to those of the console.
  public void addTo(Routes routes) {
    routes
        .get("messages", new MessagesCall(reading))
        .get("messages/export", new ExportCall(reading))
        .get("message", new MessageCall(reading))
        .plan("send", new SendPlanner(reading))
        .plan("send-back", new SendBackPlanner(reading, hasRegistry));
  }
}
