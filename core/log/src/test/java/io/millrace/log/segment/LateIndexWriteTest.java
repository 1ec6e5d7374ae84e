package io.millrace.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskStalledException;
import io.millrace.virtual.VirtualWorld;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// An abandoned write reaches the file although its caller saw it fail.
class LateIndexWriteTest {
  private static final Path FOLDER = Path.of("/orders-0");

  @Test
  void aTruncatedAbortMarkerLeavesNoIndexEntry() throws IOException {
    Disk disk = VirtualWorld.builder(1).build().node("broker").disk();
    disk.createDirectories(FOLDER);
    var index = new TransactionIndex(abandoningWrites(Disk.class, disk), FOLDER, 0, 0, false);

    index.append(new AbortedTransaction(7, 0, 9, 10));
    index.truncateTo(0);

    assertThat(disk.read(index.file().path())).isEmpty();
  }

  private static <T> T abandoningWrites(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              if (method.getName().equals("write")) {
                throw new DiskStalledException(FOLDER);
              }
              return result instanceof DiskFile opened
                  ? abandoningWrites(DiskFile.class, opened)
                  : result;
            }));
  }
}
