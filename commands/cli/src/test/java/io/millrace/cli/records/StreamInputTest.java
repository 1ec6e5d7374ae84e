package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.toolkit.input.ChunkStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StreamInputTest {

  @Test
  @Timeout(120)
  void aTrickleThatNeverPausesIsNotHeldBack() throws IOException {
    try (Input input = new StreamInput(new Trickle())) {
      assertThat(new String(input.preview().readAllBytes(), UTF_8)).startsWith("line\n");
      assertThat(input.isWhole()).isFalse();
    }
  }

  @Test
  void theBeginningIsReadAgainAfterItsPreview() throws IOException {
    try (Input input = new StreamInput(new ByteArrayInputStream("a\nb\n".getBytes(UTF_8)))) {
      assertThat(input.preview()).hasContent("a\nb\n");
      assertThat(input.all()).hasContent("a\nb\n");
    }
  }

  /// As `tail -f` of a busy log file.
  private static final class Trickle extends ChunkStream {
    @Override
    protected byte @Nullable [] next() {
      LockSupport.parkNanos(10_000_000);
      return "line\n".getBytes(UTF_8);
    }
  }
}
