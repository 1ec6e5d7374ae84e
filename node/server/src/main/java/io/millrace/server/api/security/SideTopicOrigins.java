package io.millrace.server.api.security;

import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkReport.SavedTail;
import io.millrace.admin.link.StoredLinks;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.TableRegistry;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;

/// Maps side topics to the topics whose records they hold. The suffix alone does not identify a
/// side topic, because applications may use it too.
public final class SideTopicOrigins {
  private SideTopicOrigins() {}

  public static boolean areChanged(MetadataDelta delta) {
    return TableRegistry.TOPICS.isChanged(delta) || TableRegistry.TAILS.isChanged(delta);
  }

  /// A topic is linked before its first record is saved, and a report entry outlives that topic.
  public static Map<String, String> of(MetadataImage image) {
    Map<String, String> origins = new HashMap<>();
    for (String topic : LinkedTopic.TABLE.keys(image)) {
      origins.put(LinkReport.sideTopicOf(topic), topic);
    }
    for (SavedTail tail : StoredLinks.TAILS.values(image)) {
      origins.put(tail.sideTopic(), tail.topic());
    }
    return origins;
  }
}
