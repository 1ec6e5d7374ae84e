package io.millrace.toolkit.client;

import io.millrace.toolkit.CommandFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/// Topics for measurements, whose records nobody will want to restore.
public final class DisposableTopics {
  private DisposableTopics() {}

  /// Creates the topic without a trash, in which Millrace would keep its records for a day.
  ///
  /// @throws CommandFailure with the broker's error as its cause
  public static void create(Admin admin, NewTopic topic) {
    Map<String, String> settings = topic.configs();
    Map<String, String> withoutTrash = new HashMap<>(settings);
    withoutTrash.putIfAbsent("trash.enable", "false");
    try {
      request(admin, topic.configs(withoutTrash));
    } catch (CommandFailure e) {
      // Its subclasses include the refusals of authentication and authorization.
      if (e.getCause() == null || e.getCause().getClass() != InvalidConfigurationException.class) {
        throw e;
      }
      request(admin, topic.configs(settings)); // A broker without a trash rejects the setting.
    }
  }

  private static void request(Admin admin, NewTopic topic) {
    Failures.await("creating topic " + topic.name(), admin.createTopics(List.of(topic)).all());
  }
}
