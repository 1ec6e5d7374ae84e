package io.millrace.log;

import static io.millrace.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.append.AppendOrigin;
import io.millrace.log.format.LogFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbortIndexCheckTest {
  /// The positions are the last bytes of an entry's four fields.
  @ParameterizedTest
  @ValueSource(ints = {9, 17, 25, 33})
  void aFlippedBitIsRepairedFromTheMarkers(int position, @TempDir Path temp) throws IOException {
    try (var on = new LogFixture(temp)) {
      on.follow(batch().by(7, 0, 0).transactional().of(3));
      on.log().roll();
      on.append(Batches.marker(7, 0, false, 3), AppendOrigin.COORDINATOR);
      on.log().roll();
      on.flush(true);
      Path index = LogFiles.file(on.dir, 3, LogFiles.TRANSACTION_INDEX);
      ScrubView view = on.log().repairs().scrubView(3);
      assertThat(on.log().repairs().checkAborts(view).isWrong()).isFalse();
      byte[] intact = Files.readAllBytes(index);
      byte[] flipped = intact.clone();
      flipped[position] ^= 2;
      Files.write(index, flipped);

      AbortIndexCheck check = on.log().repairs().checkAborts(view);
      assertThat(check.isWrong()).isTrue();
      IndexRepair repair = check.beginRepair();
      repair.build(view.file());
      view.file().release();

      assertThat(repair.finish()).isTrue();
      assertThat(index).hasBinaryContent(intact);
    }
  }
}
