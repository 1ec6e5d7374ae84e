package io.millrace.server.changes;

import io.millrace.metadata.image.ImageListener;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the changes that concern this node: of the ISR of partitions that it leads, and of its own
/// settings. Whoever leads the quorum logs those of topics and of others, too, so that each is
/// somewhere. On the `metadata` loop.
public final class ChangeLines implements ImageListener {

  private static final Logger LOG = LoggerFactory.getLogger(ChangeLines.class);

  private final int nodeId;
  private final Lags lags;
  private boolean leads;

  public ChangeLines(int nodeId, Lags lags) {
    this.nodeId = nodeId;
    this.lags = lags;
  }

  @Override
  public void onLeaderChange(int leaderId, int epoch) {
    leads = leaderId == nodeId;
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    if (!LOG.isInfoEnabled()) {
      return;
    }
    List<String> lines = new ArrayList<>();
    if (delta.topicsDelta() != null) {
      lines.addAll(IsrChanges.lines(delta.topicsDelta(), image, nodeId, lags));
    }
    if (delta.configsDelta() != null) {
      lines.addAll(SettingChanges.lines(delta, image, nodeId, leads));
    }
    lines.forEach(LOG::info);
  }
}
