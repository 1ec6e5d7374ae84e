package io.millrace.cli.cdc.plugin;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/// Describes the topics of the worker's cluster. Connect does not share its clients with plug-ins,
/// so this connects on first use, with the worker's connection properties.
final class TopicCatalog implements AutoCloseable {
  private @Nullable Admin admin;

  /// Zero if the topic does not exist.
  int partitions(String topic) {
    return await(
        admin()
            .describeTopics(List.of(topic))
            .allTopicNames()
            .thenApply(found -> found.values().iterator().next().partitions().size()),
        Map.of(UnknownTopicOrPartitionException.class, 0));
  }

  /// Also true if the worker may not know: every topic accepts the records for a compacted one.
  boolean isCompacted(String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return await(
        admin()
            .describeConfigs(List.of(resource))
            .all()
            .thenApply(found ->
                found.values().iterator().next().get("cleanup.policy").value().contains("compact")),
        Map.of(TopicAuthorizationException.class, true));
  }

  /// Whether the name is illegal, or collides with a topic that has `.` in place of `_`.
  boolean isInvalid(String topic) {
    var request = new NewTopic(topic, Optional.empty(), Optional.empty());
    // Connect waits for the cluster without a limit, too.
    var options = new CreateTopicsOptions().validateOnly(true).timeoutMs(Integer.MAX_VALUE);
    return await(
        admin().createTopics(List.of(request), options).all().thenApply(_ -> false),
        Map.of(
            InvalidTopicException.class,
            true,
            TopicExistsException.class,
            false,
            TopicAuthorizationException.class,
            false,
            PolicyViolationException.class,
            false));
  }

  private static <T> T await(KafkaFuture<T> response, Map<Class<?>, T> resultOfError) {
    try {
      return response.get();
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      T result = resultOfError.get(cause.getClass());
      if (result == null) {
        throw cause instanceof KafkaException failure ? failure : new ConnectException(cause);
      }
      return result;
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  private Admin admin() {
    if (admin == null) {
      try (InputStream path =
              TopicCatalog.class.getResourceAsStream("/" + CaptureKeys.CONNECTION_RESOURCE);
          var files = Files.newDirectoryStream(Path.of(Utils.utf8(path.readAllBytes())))) {
        Map<String, Object> connection = new HashMap<>();
        for (Path file : files) {
          connection.put(file.getFileName().toString(), Files.readString(file));
        }
        admin = Admin.create(connection);
      } catch (IOException e) {
        throw new ConnectException("cannot read the worker's connection properties", e);
      }
    }
    return admin;
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }
}
