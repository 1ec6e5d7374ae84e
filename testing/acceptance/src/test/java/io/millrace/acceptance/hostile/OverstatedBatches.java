package io.millrace.acceptance.hostile;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Small batches that claim to hold much, by name: `hostile/overstated-batches.txt` of the test
/// resources.
final class OverstatedBatches {
  private static final String FILE = "/hostile/overstated-batches.txt";

  private OverstatedBatches() {}

  static Map<String, MemoryRecords> all() {
    Map<String, MemoryRecords> batches = new LinkedHashMap<>();
    try (InputStream in = OverstatedBatches.class.getResourceAsStream(FILE)) {
      if (in == null) {
        throw new AssertionError(FILE + " is missing");
      }
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .forEach(line ->
              batches.put(
                  line[0],
                  MemoryRecords.readableRecords(
                      ByteBuffer.wrap(HexFormat.of().parseHex(line[1])))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return batches;
  }
}
