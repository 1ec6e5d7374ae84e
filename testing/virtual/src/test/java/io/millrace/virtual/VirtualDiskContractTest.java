package io.millrace.virtual;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.DiskContract;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.Stage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class VirtualDiskContractTest extends DiskContract {
  @Override
  protected Stage open() {
    return new VirtualStage(2);
  }

  @Test
  void aHandleThatWasOpenBeforeALinkMustNotWrite() throws IOException {
    DiskFile file = disk.open(directory.resolve("file"));
    disk.link(file.path(), directory.resolve("link"));

    assertThatThrownBy(() -> file.truncate(1)).hasMessageContaining("is written while shared");
    file.release();
  }
}
