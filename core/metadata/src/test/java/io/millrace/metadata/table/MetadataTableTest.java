package io.millrace.metadata.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.RegionSettings;
import io.millrace.metadata.image.TestImages;
import io.millrace.metadata.link.LinkUpdate;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.junit.jupiter.api.Test;

class MetadataTableTest {
  private static final MetadataTable<String, Integer> NUMBERS =
      MetadataTable.of(TableRegistry.STARTED, Codec.STRING, Codec.INT);
  private static final ChunkedTable<Integer, String> TEXTS =
      ChunkedTable.of(TableRegistry.SWITCHES, Codec.INT, Codec.STRING).within("dr");

  private MetadataImage image = MetadataImage.EMPTY;

  @Test
  void aPartOfTheKeySelectsOnlyItsOwnRows() {
    store("started", "dr a b", "1");
    store("started", "dr same", "2");
    store("started", "dr old", "3");
    store("started", "dr2 a", "4");

    assertThat(NUMBERS.parts(image)).containsExactly("dr", "dr2");
    assertThat(NUMBERS.within("dr").keys(image)).containsExactly("a b", "old", "same");
    assertThat(NUMBERS.within("dr").replaceAll(image, Map.of("same", 2, "new", 5, "a b", 6)))
        .containsExactly(
            new Put("started", "dr a b", "1", "6"),
            new Put("started", "dr new", null, "5"),
            new Put("started", "dr old", "3", null));
  }

  @Test
  void anUnreadableValueFailsOnlyTheCallsThatReturnIt() {
    store("started", "good", "1");
    store("started", "bad", "one");

    assertThatThrownBy(() -> NUMBERS.get(image, "bad")).isInstanceOf(NumberFormatException.class);
    assertThat(NUMBERS.get(image, "good")).isEqualTo(1);
    assertThat(NUMBERS.contains(image, "bad")).isTrue();
    assertThat(NUMBERS.contains(image, "bad", 1)).isFalse();
    assertThat(NUMBERS.keys(image, 1)).containsExactly("good");
    assertThat(NUMBERS.removeIf(image, "bad"::equals))
        .containsExactly(new Put("started", "bad", "one", null));
  }

  @Test
  void aLongValueIsSplitBetweenCodePointsAndReplacedAsAWhole() {
    String text = "a".repeat(7_999) + "\uD83D\uDE00" + "b".repeat(8_001);
    apply(TEXTS.put(image, 1, text));
    apply(TEXTS.put(image, 10, "other"));

    assertThat(TEXTS.get(image, 1)).isEqualTo(text);
    assertThat(TEXTS.keys(image)).containsExactly(1, 10);
    assertThat(TEXTS.put(image, 1, "short"))
        .containsExactly(
            new Put("switches", "dr 1 0", text.substring(0, 8_001), "short"),
            new Put("switches", "dr 1 1", "b".repeat(8_000), null),
            new Put("switches", "dr 1 2", "b", null),
            new Put("switches", "dr 1 3", null, null));
    apply(TEXTS.remove(image, 1));
    assertThat(TEXTS.get(image, 1)).isEmpty();
    assertThat(TEXTS.keys(image)).containsExactly(10);
  }

  @Test
  void aCleanupRuleRemovesOnlyTheRowsOfItsTablesAndItsSubject() {
    Uuid existing = new Uuid(1, 1);
    Uuid deleted = new Uuid(2, 2);
    image = TestImages.apply(image, new TopicRecord().setName("orders").setTopicId(existing));
    for (String table : List.of("ledger", "source-users", "groups", "future")) {
      List.of("dr", "dr a", "dr2", "dr-2 a").forEach(key -> store(table, key, "v"));
    }
    for (String table : List.of("promotions", "deleted-topics", "future")) {
      List.of(existing, deleted).forEach(id -> store(table, id + " 0", "v"));
    }

    assertThat(CleanupRule.WITH_LINK.removeLink(image, "dr"))
        .containsExactly(new Put("ledger", "dr", "v", null), new Put("ledger", "dr a", "v", null));
    assertThat(CleanupRule.removeDeletedTopics(image))
        .containsExactly(new Put("promotions", deleted + " 0", "v", null));
  }

  @Test
  void aRowOfAnUnknownTableReachesTheControllerInTheFormOfRelease06AndStaysInImages() {
    var update = LinkUpdate.of(new Put("future", "k", null, "v"));

    assertThat(new String(update.toRequest().unknownTaggedFields().getFirst().data(), UTF_8))
        .isEqualTo(
            """
            {"puts":[{"table":"future","key":"k","expected":null,"value":"v"}],\
            "topics":[],"raises":[],"settings":[],"firstProducerId":0}\
            """);
    ConfigRecord record = LinkUpdate.from(update.toRequest()).puts().getFirst().toRecord();
    assertThat(record)
        .isEqualTo(TestImages.setting(ConfigResource.Type.TOPIC, "/link/future", "/link/k", "v"));
    assertThat(RegionSettings.supportedConfigs().isSupported(ConfigResource.Type.TOPIC, "/link/k"))
        .isTrue();
  }

  private void store(String table, String key, String text) {
    apply(List.of(new Put(table, key, null, text)));
  }

  private void apply(List<Put> puts) {
    image = TestImages.apply(image, puts.stream().map(Put::toRecord).toArray(ApiMessage[]::new));
  }
}
