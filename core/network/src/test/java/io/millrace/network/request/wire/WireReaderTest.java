package io.millrace.network.request.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class WireReaderTest {
  @Test
  void refusesOverlongStringsAndTooManyTaggedFields() {
    ByteBuffer bytes = ByteBuffer.allocate(300_000);
    WireWriter.unsignedVarint(bytes, 100_000);

    assertThatThrownBy(() -> reader(bytes).nullableString(true)).hasMessageContaining("a string");
    assertThatThrownBy(() -> reader(bytes).skipTaggedFields()).hasMessageContaining("tagged");
  }

  @Test
  void aChangeOfAnyByteOfTheClientIdIsNoticed() {
    var ids = new ClientIds();
    for (int length = 1; length < 20; length++) {
      for (int changed = 0; changed <= length; changed++) {
        String id = "b".repeat(changed) + "a".repeat(length - changed);
        ByteBuffer bytes = ByteBuffer.allocate(2 + length);
        WireWriter.string(bytes, false, id.getBytes(StandardCharsets.UTF_8));

        assertThat(ids.read(reader(bytes))).isEqualTo(id).isSameAs(ids.read(reader(bytes)));
      }
    }
  }

  private static WireReader reader(ByteBuffer bytes) {
    return new WireReader().reset(bytes, 0, bytes.capacity());
  }
}
