package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteCachingCommandsTest {
  private static final String DESCRIBE = "millrace topic describe clicks --no-offsets";

  @Test
  void theOptOutNeedsConsentAndTopicDescribeShowsIt(@TempDir Path directory) throws Exception {
    try (var node = new ManagedNode(directory, Map.of("change.consent.required", "true"))) {
      node.createTopic("clicks", 1);
      assertThat(node.json(DESCRIBE).get("syncs_before_ack").asBoolean()).isTrue();
      assertThat(node.run("millrace config set topic clicks flush.ms=100").status()).isZero();
      assertThat(node.run("millrace config set topic clicks flush.ms=200").status()).isZero();

      String optOut = "millrace config set broker default write.caching=true";
      assertThat(node.run(optOut).err()).contains("weakens-guarantee");
      assertThat(node.run(optOut + " --accept weakens-guarantee").status()).isZero();
      ManagedNode.await(() -> node.run(DESCRIBE).out().contains("no (write.caching=true)"));

      assertThat(node.run("millrace config set topic clicks flush.messages=1").status()).isZero();
      ManagedNode.await(() -> node.run(DESCRIBE).out().contains("acknowledging: yes"));
      assertThat(node.run("millrace config unset topic clicks flush.messages").err())
          .contains("weakens-guarantee");
    }
  }
}
