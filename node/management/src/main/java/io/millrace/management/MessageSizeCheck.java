package io.millrace.management;

import io.millrace.admin.report.SettingWarning;
import io.millrace.admin.text.Counts;
import io.millrace.config.ConfigView;
import io.millrace.config.SocketLimits;
import io.millrace.network.request.memory.MemoryShares;
import io.millrace.network.request.memory.RequestSizes;
import io.millrace.runtime.MemoryLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.config.ServerConfigs;

/// Finds batch size limits that are above the largest request that this broker can receive.
public final class MessageSizeCheck {

  /// Room for the other fields of a request.
  private static final int OVERHEAD_BYTES = 1024;

  private MessageSizeCheck() {}

  public static List<SettingWarning> of(
      ConfigView configs, MetadataImage image, MemoryLimits memory) {
    SocketLimits sockets = configs.node().sockets();
    var sizes = RequestSizes.of(MemoryShares.of(memory, -1, 1), sockets.requestMaxBytes());
    List<SettingWarning> found = new ArrayList<>();
    int fallback = configs.current().values().getInt(ServerConfigs.MESSAGE_MAX_BYTES_CONFIG);
    if (fallback > sizes.largest()) {
      found.add(warning(ServerConfigs.MESSAGE_MAX_BYTES_CONFIG, fallback, sizes));
    }
    var topics =
        image.configs().resourceData().entrySet().stream()
            .filter(it -> it.getKey().type() == ConfigResource.Type.TOPIC)
            .map(it -> it.getValue().data().get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG))
            .filter(Objects::nonNull)
            .mapToInt(value -> Integer.parseInt(value.strip()))
            .filter(bytes -> bytes > sizes.largest())
            .summaryStatistics();
    if (topics.getCount() > 0) {
      String setting =
          TopicConfig.MAX_MESSAGE_BYTES_CONFIG + " of " + Counts.of(topics.getCount(), "topic");
      found.add(warning(setting, topics.getMax(), sizes));
    }
    return found;
  }

  private static SettingWarning warning(String setting, int bytes, RequestSizes sizes) {
    return new SettingWarning(
        false,
        "%s allows %s bytes, but requests of more than %s bytes are refused"
            .formatted(setting, bytes, sizes.largest()),
        "lower it, or " + sizes.remedy(Math.min(Integer.MAX_VALUE, (long) bytes + OVERHEAD_BYTES)));
  }
}
