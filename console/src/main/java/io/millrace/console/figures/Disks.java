package io.millrace.console.figures;

import io.millrace.admin.health.Diagnosis;
import io.millrace.console.access.NodeClients;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the running brokers for their log directories. Replicas are listed only by a broker with a
/// full disk, where a diagnosis names them: the list is long.
final class Disks {

  private static final int TIMEOUT_MS = 4_000;
  private static final Logger LOG = LoggerFactory.getLogger(Disks.class);

  private final NodeClients clients;

  Disks(NodeClients clients) {
    this.clients = clients;
  }

  /// By broker and path. A broker that does not answer is missing: the diagnosis goes by that.
  Map<Integer, Map<String, LogDirDescription>> ask() throws InterruptedException {
    Map<Integer, Map<String, LogDirDescription>> found = new LinkedHashMap<>();
    try {
      // No topics, unlike null, which stands for all.
      var request = new DescribeLogDirsRequest.Builder(new DescribeLogDirsRequestData());
      clients
          .forHealth()
          .ask(_ -> request, DescribeLogDirsResponse.class)
          .forEach((broker, answer) -> {
            if (answer.data().errorCode() == Errors.NONE.code()) {
              found.put(broker, directories(answer));
            }
          });
    } catch (IOException e) {
      LOG.warn("The console learns nothing of disks: {}", e.getMessage());
    }
    addReplicas(found);
    return found;
  }

  private static Map<String, LogDirDescription> directories(DescribeLogDirsResponse answer) {
    Map<String, LogDirDescription> byPath = new LinkedHashMap<>();
    for (var directory : answer.data().results()) {
      byPath.put(
          directory.logDir(),
          new LogDirDescription(
              Errors.forCode(directory.errorCode()).exception(),
              Map.of(),
              directory.totalBytes(),
              directory.usableBytes(),
              directory.isCordoned()));
    }
    return byPath;
  }

  private void addReplicas(Map<Integer, Map<String, LogDirDescription>> found)
      throws InterruptedException {
    List<Integer> full =
        found.entrySet().stream()
            .filter(broker -> Diagnosis.hasFullDisk(broker.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    if (full.isEmpty()) {
      return;
    }
    var options = new DescribeLogDirsOptions().timeoutMs(TIMEOUT_MS);
    for (var answer : clients.admin().describeLogDirs(full, options).descriptions().entrySet()) {
      try {
        found.put(answer.getKey(), answer.getValue().get());
      } catch (ExecutionException _) {
        // The full disk is told without its partitions.
      }
    }
  }
}
