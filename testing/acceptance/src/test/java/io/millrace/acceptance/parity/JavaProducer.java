package io.millrace.acceptance.parity;

import static io.millrace.acceptance.parity.JavaClients.pause;
import static io.millrace.acceptance.parity.JavaClients.phase;

import io.millrace.acceptance.parity.Observation.Kind;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/// The application of a [ProducerSpec], in Java.
final class JavaProducer implements Runnable {
  private final Workload workload;
  private final ProducerSpec spec;
  private int next;

  JavaProducer(Workload workload, ProducerSpec spec) {
    this.workload = workload;
    this.spec = spec;
  }

  @Override
  public void run() {
    var text = new StringSerializer();
    while (phase() != Workload.LAST_PHASE) {
      try (var producer = new KafkaProducer<>(settings(), text, text)) {
        use(producer);
      } catch (KafkaException | IllegalStateException e) {
        print(Kind.ERROR, e + ", caused by " + e.getCause());
        pause(1_000);
      }
    }
    print(Kind.DONE, next);
  }

  private Map<String, Object> settings() {
    Map<String, Object> settings = JavaClients.settings(workload, spec.name());
    switch (spec.delivery()) {
      case DEFAULT -> {}
      case ACKS_0 -> settings.put("acks", "0");
      case ACKS_1 -> settings.put("acks", "1");
      case ACKS_ALL -> settings.put("enable.idempotence", false);
      case IDEMPOTENT -> settings.put("enable.idempotence", true);
      case TRANSACTIONAL -> settings.put("transactional.id", spec.name());
    }
    return settings;
  }

  private void use(Producer<String, String> producer) {
    boolean transactional = spec.delivery() == Delivery.TRANSACTIONAL;
    if (transactional) {
      producer.initTransactions();
    }
    int end = spec.shortLived() ? next + 20 : Integer.MAX_VALUE;
    while (next < end && phase() != Workload.LAST_PHASE) {
      if (transactional) {
        transact(producer);
      } else {
        String value = nextValue();
        send(producer, value, (_, failure) -> report(value, failure));
      }
    }
  }

  private void report(String value, Exception failure) {
    print(failure == null ? Kind.ACKED : Kind.FAILED, value);
    if (failure != null) {
      print(Kind.ERROR, failure);
    }
  }

  private void transact(Producer<String, String> producer) {
    boolean aborts = next / 5 % 4 == 3;
    List<String> values = new ArrayList<>();
    Kind outcome = Kind.FAILED;
    try {
      producer.beginTransaction();
      while (values.size() < 5) {
        values.add(nextValue());
        send(producer, values.getLast(), (_, _) -> {});
      }
      if (aborts) {
        producer.flush();
        producer.abortTransaction();
      } else {
        producer.commitTransaction();
      }
      outcome = aborts ? Kind.ABORTED : Kind.ACKED;
    } finally {
      for (String value : values) {
        print(outcome, value);
      }
    }
  }

  private String nextValue() {
    pause(1_000 / workload.recordsPerSecond());
    String value = spec.name() + ":" + next++;
    print(Kind.SENT, value);
    return value;
  }

  private void send(Producer<String, String> producer, String value, Callback callback) {
    producer.send(new ProducerRecord<>(workload.topics().get(next % 2), value, value), callback);
    if (spec.synchronous()) {
      producer.flush();
    }
  }

  private void print(Kind kind, Object detail) {
    JavaClients.print(spec.name(), kind, detail);
  }
}
