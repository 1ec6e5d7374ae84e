package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.TrashCluster.COPY;
import static io.millrace.simulation.scene.TrashCluster.ORDERS;
import static io.millrace.simulation.scene.TrashCluster.QUICK;
import static io.millrace.simulation.scene.TrashCluster.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.format.BatchHeader;
import io.millrace.simulation.tier.TieredWork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/// A restore returns a topic whatever its past, and never changes the files that it reads.
public final class RestoreSourceScenes {
  private static final Path BACKUP = Path.of("/backup");

  private RestoreSourceScenes() {}

  public static void aTopicWithAnAbortedTransactionReturnsAfterARestart() {
    restoreAfterAbort(
        Map.of(),
        c -> {
          c.stop(1);
          c.startStoppedNodes();
        });
  }

  public static void aTopicWithAnAbortedTransactionReturnsAfterAKill() {
    restoreAfterAbort(Map.of(), TrashCluster::killAndRestart);
  }

  public static void aTopicWithAnAbortedTransactionReturnsAfterLocalRetention() {
    restoreAfterAbort(
        Map.of("remote.storage.enable", "true"),
        c -> {
          c.admin.set("orders", "local.retention.bytes", "1").maybeThrow();
          c.run(5);
        });
  }

  /// The event writes the manifest, which lists the active segment with its end at that time.
  private static void restoreAfterAbort(
      Map<String, String> settings, Consumer<TrashCluster> event) {
    var c = new TrashCluster(1, TieredWork.SETTINGS, settings);
    c.write(10);
    c.admin.set("orders", "segment.ms", "3600000").maybeThrow();
    c.admin.beginTransaction("shop", ORDERS, "aborted");
    c.admin.initProducer("shop");
    c.write(2);
    event.accept(c);
    c.write(10);
    var records = read(c.site, ORDERS);
    c.delete("orders");

    c.restore("orders", null);

    c.expect(ORDERS, records);
  }

  public static void aMissingSegmentReturnsWhenItIsPutBack() throws IOException {
    var c = new TrashCluster(1, QUICK, Map.of());
    List<String> records = writeAndDelete(c);
    Path segment = segments(c).get(1);
    Path aside = Path.of("/aside");
    c.disk().rename(segment, aside);

    assertThat(restoreWithLoss(c)).hasSizeBetween(1, records.size() - 1);

    c.disk().rename(aside, segment);
    c.restore("orders", null);
    c.expect(ORDERS, records);
  }

  public static void aMissingSegmentOfATrimReturnsWhenItIsPutBack() throws IOException {
    var c = new TrashCluster(1, QUICK, Map.of());
    c.write(20);
    List<String> records = read(c.site, ORDERS);
    c.admin.deleteRecords(ORDERS, 18).maybeThrow();
    c.run(3);
    Path segment = segments(c).get(1);
    Path aside = Path.of("/aside");
    c.disk().rename(segment, aside);

    assertThatThrownBy(() -> c.restore("orders", "part")).hasMessageContaining("loses-records");
    c.restore("orders", "part", "loses-records");
    assertThat(read(c.site, new TopicPartition("part", 0))).hasSizeBetween(1, records.size() - 1);

    c.disk().rename(aside, segment);
    c.restore("orders", "copy");
    c.expect(COPY, records);
  }

  /// The manifest has no size for the active segment, and a restore trusts flushed records.
  public static void aShortenedActiveSegmentNeedsConsent() throws IOException {
    var c = new TrashCluster(1, QUICK, Map.of());
    List<String> records = writeAndDelete(c);
    removeLastBatch(c);

    assertThat(restoreWithLoss(c)).isEqualTo(records.subList(0, records.size() - 1));
  }

  public static void anIncompleteTieredTopicDoesNotShareItsObjects() throws IOException {
    var c = new TrashCluster(1, TieredWork.SETTINGS, Map.of("remote.storage.enable", "true"));
    var id = c.site.topicId("orders");
    writeAndDelete(c);
    var objects = List.copyOf(c.objects());
    removeLastBatch(c);

    assertThatThrownBy(() -> c.restore("orders", null)).hasMessageContaining("loses-records");
    c.restore("orders", null, "loses-records");
    c.write(10);

    assertThat(c.site.topicId("orders")).isNotEqualTo(id);
    assertThat(c.objects()).isNotEmpty().containsAll(objects);
  }

  private static void removeLastBatch(TrashCluster c) throws IOException {
    Path active = segments(c).getLast();
    byte[] batches = c.disk().peek(active);
    int batchSize = BatchHeader.sizeInBytes(ByteBuffer.wrap(batches), 0);
    c.disk().overwrite(active, Arrays.copyOf(batches, batches.length - batchSize));
  }

  public static void aCorruptActiveSegmentIsNotTruncatedInTheTrash() throws IOException {
    var c = new TrashCluster(1, QUICK, Map.of());
    List<String> records = writeAndDelete(c);
    Path active = segments(c).getLast();
    c.disk().flipBit(active, 8L * (c.disk().peek(active).length - 3));

    assertThat(restoreWithLoss(c)).isEqualTo(records.subList(0, records.size() - 1));
  }

  private static List<String> writeAndDelete(TrashCluster c) {
    c.write(20);
    c.admin.set("orders", "segment.ms", "3600000").maybeThrow();
    c.write(3);
    c.stop(1);
    c.startStoppedNodes();
    var records = read(c.site, ORDERS);
    c.delete("orders");
    return records;
  }

  private static List<Path> segments(TrashCluster c) {
    return c.files("-stray/").stream()
        .filter(it -> it.toString().matches(".*orders-0.*\\.log"))
        .toList();
  }

  /// Neither the refused nor the accepted restore changes the trash, nor does the restored topic.
  private static List<String> restoreWithLoss(TrashCluster c) {
    var before = contents(c, "/orders-");
    assertThatThrownBy(() -> c.restore("orders", "copy")).hasMessageContaining("loses-records");
    c.restore("orders", "copy", "loses-records");
    var restored = read(c.site, COPY);
    c.site.produce(COPY, "new").maybeThrow();
    c.powerCycle();

    assertThat(contents(c, "/orders-")).isNotEmpty().isEqualTo(before);
    return restored;
  }

  /// As `cp -al` makes it of a stopped node.
  public static void aNodeLeavesAHardLinkedBackupUnchanged() {
    var c = new TrashCluster(1, QUICK, Map.of("flush.messages", "1"));
    c.write(10);
    c.admin.beginTransaction("shop", ORDERS, "open");
    c.stop(1);
    c.node(1)
        .beforeNextStart(disk -> {
          for (Path file : disk.filesBelow(Path.of("/"))) {
            Path name = Path.of(BACKUP + file.toString());
            disk.createDirectories(name.getParent());
            disk.link(file, name);
          }
        });
    Map<Path, ByteBuffer> before = new TreeMap<>();
    contents(c, "").forEach((file, bytes) -> before.put(Path.of(BACKUP + file.toString()), bytes));
    c.startStoppedNodes();

    c.admin.initProducer("shop");
    c.write(10);
    c.killAndRestart();

    assertThat(read(c.site, ORDERS)).hasSize(20);
    assertThat(contents(c, BACKUP.toString())).isEqualTo(before);
  }

  private static Map<Path, ByteBuffer> contents(TrashCluster c, String part) {
    Map<Path, ByteBuffer> contents = new TreeMap<>();
    c.files(part).forEach(file -> contents.put(file, ByteBuffer.wrap(c.disk().peek(file))));
    return contents;
  }
}
