package io.millrace.acceptance.queue;

import io.millrace.acceptance.harness.Clients;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A worker process that rejects every tenth job and releases every seventh once. It prints each
/// event with the machine's monotonic time. Arguments: bootstrap, topic, group.
public final class WorkerMain {
  private WorkerMain() {}

  public static void main(String[] args) {
    var worker =
        new JobQueue(new Clients(args[0]), args[1], args[2])
            .worker("share.acquire.mode", "record_limit", "max.poll.records", 5);
    while (true) {
      List<ConsumerRecord<String, String>> accepted = new ArrayList<>();
      for (var record : worker.poll(JobQueue.POLL)) {
        int job = Integer.parseInt(record.value());
        print("delivered", record);
        if (job % 10 == 0) {
          worker.acknowledge(record, AcknowledgeType.REJECT);
        } else if (job % 7 == 0 && record.deliveryCount().orElseThrow() == 1) {
          worker.acknowledge(record, AcknowledgeType.RELEASE);
        } else {
          print("accepted", record);
          worker.acknowledge(record);
          accepted.add(record);
        }
      }
      worker
          .commitSync()
          .forEach((partition, failure) ->
              accepted.stream()
                  .filter(it -> failure.isEmpty() && it.partition() == partition.partition())
                  .forEach(it -> print("confirmed", it)));
    }
  }

  private static void print(String event, ConsumerRecord<String, String> record) {
    System.out.println(event + " " + record.value() + " " + System.nanoTime() + " .");
  }
}
