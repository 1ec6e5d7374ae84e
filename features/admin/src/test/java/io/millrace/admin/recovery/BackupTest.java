package io.millrace.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.ApiJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class BackupTest {
  private static final BackupItem.Topic TOPIC =
      new BackupItem.Topic("orders", "id", 3, 1, new TreeMap<>());
  private static final BackupItem.Quota QUOTA =
      new BackupItem.Quota(
          List.of(new BackupItem.Quota.Entity("user", null)), "producer_byte_rate", 1e6);

  @Test
  void everyTruncationAndChangedCharacterIsDetected() throws IOException {
    var backup =
        new Backup(
            "cluster",
            "a-b",
            0,
            BackupContents.of(List.of(TOPIC, QUOTA, offset(0))),
            List.of("records"),
            false);
    String text = backup.encode();
    assertThat(Backup.decode(text)).isEqualTo(backup);
    assertThat(Backup.incarnationOf(backup.id())).isEqualTo("a-b");

    for (int i = 0; i < text.length(); i++) {
      for (String damaged :
          List.of(text.substring(0, i), text.substring(0, i) + "~" + text.substring(i + 1))) {
        assertThatThrownBy(() -> Backup.decode(damaged)).isInstanceOf(IOException.class);
      }
    }
  }

  @Test
  void partsFitARequestAndKeepTheOrderOfARestore() {
    List<BackupItem> items = new ArrayList<>(List.of(QUOTA, TOPIC));
    IntStream.range(0, 2_000).forEach(i -> items.add(offset(i)));

    List<BackupContents> parts = BackupContents.of(items).parts();

    assertThat(parts).flatMap(BackupContents::items).isEqualTo(items);
    assertThat(parts).allMatch(part -> Utils.utf8Length(ApiJson.write(part)) < 31_000);
  }

  @Test
  void resourcesSharePartsAndAreNotSplit() {
    List<BackupItem> items = new ArrayList<>();
    for (int i = 0; i < 700; i++) {
      items.add(
          new BackupItem.Setting(ConfigResource.Type.GROUP, "g" + i / 7, "k" + i, "v", false));
    }

    assertThat(BackupContents.of(items).parts())
        .hasSizeBetween(2, 3)
        .allMatch(part -> part.settings().size() % 7 == 0);
  }

  private static BackupItem offset(int partition) {
    return new BackupItem.Offset(
        "注文", false, new TopicPartition("orders", partition), "id", 0, 7, "");
  }
}
