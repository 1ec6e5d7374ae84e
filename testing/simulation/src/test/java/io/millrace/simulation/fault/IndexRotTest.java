package io.millrace.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.scenario.Fault;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexRotTest {

  private static final Path FOLDER = Path.of("/data/topic-0");
  private static final Path METADATA = Path.of("/data/__cluster_metadata-0");
  private static final byte[] CONTENT = new byte[100];

  private final VirtualDisk disk = VirtualWorld.builder(1).build().node("n1").disk();

  private boolean isWhole(Path file) {
    return Arrays.equals(disk.peek(file), CONTENT);
  }

  @Test
  void onlyWhatCanBeMadeAnewRots() throws IOException {
    Path index = FOLDER.resolve("00000000000000000000.index");
    Path epochs = FOLDER.resolve("leader-epoch-checkpoint");
    Path batches = FOLDER.resolve("00000000000000000000.log");
    Path metadata = METADATA.resolve("00000000000000000000.index");
    disk.createDirectories(FOLDER);
    disk.createDirectories(METADATA);
    for (Path file : List.of(index, epochs, batches, metadata)) {
      disk.replace(file, CONTENT);
    }
    for (int detail = 0; detail < 50; detail++) {
      IndexRot.corruption(disk, new Fault(0, 0, FaultKind.INDEX_FLIP, 0, 1, 0, detail));
    }
    assertThat(isWhole(index)).isFalse();
    assertThat(isWhole(epochs)).isFalse();
    assertThat(isWhole(batches)).isTrue();
    assertThat(isWhole(metadata)).isTrue();
  }
}
