package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Ledger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.RecordMetadata;

/// A producer that records its writes in the [Ledger]. A transactional one aborts every third
/// round.
final class Writer implements Application.Client {
  static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  private static final int KEYS = 200;

  private final Random random = new Random();
  private final Ledger ledger;
  private final List<String> topics;
  private final boolean transactional;
  private final Producer<String, String> producer;
  private int rounds;

  Writer(Clients clients, Ledger ledger, List<String> topics, String codec, boolean transactional) {
    this.ledger = ledger;
    this.topics = topics;
    this.transactional = transactional;
    producer =
        clients.producer(
            "transactional.id",
            transactional ? Applications.USER : null,
            "compression.type",
            codec,
            "linger.ms",
            5,
            "delivery.timeout.ms",
            45_000);
  }

  @Override
  public boolean round() {
    List<Ledger.Draft> drafts = new ArrayList<>();
    for (String topic : topics) {
      for (int i = 0; i < 6; i++) {
        boolean tombstone = topic.equals(Applications.STOCK) && i == 0;
        drafts.add(ledger.draft(topic, null, "key-" + random.nextInt(KEYS), tombstone ? -1 : 50));
      }
    }
    write(drafts);
    return true;
  }

  /// A constant rate would leave a slow machine too little time for the operation.
  @Override
  public Duration pause(Duration round) {
    return Duration.ofMillis(Math.clamp(15 * round.toMillis(), 1000, 4000));
  }

  void write(List<Ledger.Draft> drafts) {
    if (transactional) {
      if (rounds++ == 0) {
        producer.initTransactions();
      }
      producer.beginTransaction();
    } else {
      drafts.forEach(ledger::attempt);
    }
    var sent = drafts.stream().map(it -> producer.send(it.record())).toList();
    Map<Ledger.Entry, String> written = new HashMap<>();
    for (int i = 0; i < drafts.size(); i++) {
      RecordMetadata position = Clients.get(sent.get(i));
      written.put(drafts.get(i).at(position.partition(), position.offset()), position.topic());
    }
    if (transactional) {
      if (rounds % 3 == 1) {
        producer.abortTransaction();
        return;
      }
      ledger.attemptCommit(written);
      producer.commitTransaction();
    }
    written.forEach((entry, topic) -> ledger.acknowledge(topic, entry));
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
