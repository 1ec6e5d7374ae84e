package io.millrace.network.request.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ForeignProtocolTest {

  private static @Nullable String describe(byte... head) {
    return ForeignProtocol.describe(ByteBuffer.allocate(9).put(3, head), 3);
  }

  private static @Nullable String describe(String text) {
    return describe(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void namesWhatSpeaksInsteadOfAKafkaClient() {
    assertThat(describe((byte) 22, (byte) 3, (byte) 1, (byte) 2)).startsWith("a TLS handshake");
    assertThat(describe("GET /")).startsWith("an HTTP request");
    assertThat(describe("PRI *")).startsWith("an HTTP request");
    assertThat(describe("SSH-2")).contains("text that begins with \"SSH-\"");
  }

  @Test
  void aSizeThatIsOnlyTooLargeStaysASize() {
    assertThat(describe((byte) 0x7F, (byte) 0, (byte) 4, (byte) 0)).isNull();
  }
}
