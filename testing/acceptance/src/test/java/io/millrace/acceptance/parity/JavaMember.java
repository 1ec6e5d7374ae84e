package io.millrace.acceptance.parity;

import static io.millrace.acceptance.parity.JavaClients.pause;
import static io.millrace.acceptance.parity.JavaClients.print;

import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.GroupSpec.Restarts;
import io.millrace.acceptance.parity.Observation.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// One member of a [GroupSpec], in Java. It continues after a failed commit, and replaces its
/// client after a failed poll.
record JavaMember(Workload workload, GroupSpec spec, int index) implements Runnable {

  static StoredRecord stored(ConsumerRecord<String, String> record) {
    return new StoredRecord(
        record.topic() + " " + record.partition(), record.offset(), record.value());
  }

  @Override
  public void run() {
    var text = new StringDeserializer();
    while (true) {
      int restarts = restartsDue();
      try (var consumer = new KafkaConsumer<>(settings(restarts), text, text)) {
        subscribe(consumer);
        while (restartsDue() <= restarts) {
          poll(consumer);
        }
      } catch (KafkaException | IllegalStateException e) {
        // An assignor that fails throws the latter.
        print(spec.name(), Kind.ERROR, e);
        pause(1_000);
      }
    }
  }

  private int restartsDue() {
    return spec.restarts() == Restarts.NEVER ? 0 : (JavaClients.phase() + index) / spec.members();
  }

  private Map<String, Object> settings(int restarts) {
    Map<String, Object> settings = JavaClients.settings(workload, spec.name() + "-" + index);
    settings.put("group.id", spec.name());
    settings.put("group.protocol", spec.consumerProtocol() ? "consumer" : "classic");
    settings.put("isolation.level", "read_committed");
    settings.put("enable.auto.commit", spec.commits() == Commits.AUTOMATIC);
    settings.put("auto.offset.reset", spec.fromEnd() ? "latest" : "earliest");
    if (spec.staticMembers()) {
      settings.put("group.instance.id", "member-" + index);
    }
    if (spec.restarts() == Restarts.NEW_ASSIGNOR && restarts > 0) {
      if (spec.consumerProtocol()) {
        settings.put("group.remote.assignor", "range");
      } else {
        settings.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
      }
    }
    return settings;
  }

  private void subscribe(Consumer<String, String> consumer) {
    if (!spec.pattern()) {
      consumer.subscribe(workload.topics());
    } else if (spec.consumerProtocol()) {
      consumer.subscribe(new SubscriptionPattern(workload.pattern()));
    } else {
      consumer.subscribe(Pattern.compile(workload.pattern()));
    }
  }

  private void poll(Consumer<String, String> consumer) {
    var records = consumer.poll(Duration.ofMillis(500));
    if (records.isEmpty()) {
      return;
    }
    records.forEach(record -> print(spec.name(), Kind.READ, stored(record)));
    pause(spec.slow() ? GroupSpec.SLOW_BATCH_MS : 200);
    var offsets = new HashMap<>(records.nextOffsets());
    switch (spec.commits()) {
      case AUTOMATIC, NEVER -> offsets.clear();
      case FIRST_TOPIC ->
          offsets.keySet().removeIf(it -> !it.topic().equals(workload.topics().getFirst()));
      case EACH_BATCH -> {}
    }
    try {
      if (!offsets.isEmpty()) {
        consumer.commitSync(offsets);
      }
    } catch (KafkaException e) {
      print(spec.name(), Kind.ERROR, e);
    }
  }
}
