package io.millrace.server.changes;

import io.millrace.admin.text.Secrets;
import io.millrace.metadata.identity.ClusterIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Changes of settings, such as `topic orders: retention.ms from its default to 60000, by a request
/// (metadata offset 345)`. The audit log says whose request it was.
final class SettingChanges {

  static final int MOST_LINES = 50;
  private static final int MOST_CHARS = 200;

  private SettingChanges() {}

  /// @param all whether those of topics, groups and other brokers count, too
  static List<String> lines(MetadataDelta delta, MetadataImage image, int nodeId, boolean all) {
    // The first image says how things are. Only what is set for this broker is news.
    boolean first = delta.image().isEmpty();
    long offset = image.highestOffsetAndEpoch().offset();
    String why =
        first ? ", as stored in the metadata" : ", by a request (metadata offset " + offset + ")";
    List<String> lines = new ArrayList<>();
    int more = 0;
    for (ConfigResource resource : delta.configsDelta().changes().keySet()) {
      boolean own =
          resource.type() == ConfigResource.Type.BROKER
              && (resource.name().isEmpty() || resource.name().equals(Integer.toString(nodeId)));
      if ((own || (all && !first))
          && exists(resource, image)
          && !resource.equals(ClusterIncarnation.RESOURCE)) {
        Properties before = delta.image().configs().configProperties(resource);
        Properties now = image.configs().configProperties(resource);
        List<String> changes = changes(before, now);
        if (!changes.isEmpty() && lines.size() < MOST_LINES) {
          lines.add(name(resource) + ": " + String.join(", ", changes) + why);
        } else if (!changes.isEmpty()) {
          more++;
        }
      }
    }
    if (more > 0) {
      lines.add("and " + more + " more with changed settings" + why);
    }
    return lines;
  }

  /// A topic that is deleted loses its settings, which nobody asked for.
  private static boolean exists(ConfigResource resource, MetadataImage image) {
    return resource.type() != ConfigResource.Type.TOPIC
        || image.topics().getTopic(resource.name()) != null;
  }

  private static String name(ConfigResource resource) {
    if (resource.type() == ConfigResource.Type.BROKER && resource.name().isEmpty()) {
      return "all brokers";
    }
    return resource.type().name().toLowerCase(Locale.ROOT).replace('_', '-')
        + " "
        + resource.name();
  }

  private static List<String> changes(Properties before, Properties now) {
    TreeSet<String> keys = new TreeSet<>(before.stringPropertyNames());
    keys.addAll(now.stringPropertyNames());
    List<String> changes = new ArrayList<>();
    for (String key : keys) {
      String from = before.getProperty(key);
      String to = now.getProperty(key);
      if (from == null ? to != null : !from.equals(to)) {
        changes.add(key + " from " + shown(key, from) + " to " + shown(key, to));
      }
    }
    return changes;
  }

  private static String shown(String key, @Nullable String value) {
    if (value == null) {
      return "its default";
    } else if (Secrets.has(key)) {
      return "[hidden]";
    } else if (value.isEmpty()) {
      return "nothing";
    }
    return value.length() <= MOST_CHARS ? value : value.substring(0, MOST_CHARS) + "…";
  }
}
