package io.millrace.management.hot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class RecordKeyTest {

  @Test
  void anyBytesComeThroughAnAnswerAsTheyAre() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    RecordKey key = RecordKey.of(all);

    assertThat(RecordKey.decode(key.encoded())).isEqualTo(key).hasSameHashCodeAs(key);
    assertThat(RecordKey.of("a/b=c d").encoded()).isEqualTo("a%2Fb%3Dc%20d");
    assertThat(RecordKey.of("Zürich").encoded()).isEqualTo("Z%C3%BCrich");
  }

  @Test
  void whatIsNoTextIsShownInHex() {
    assertThat(RecordKey.of("Zürich").text()).isEqualTo("Zürich");
    assertThat(RecordKey.of(new byte[] {0, 1, (byte) 0xff}).text()).isEqualTo("0x0001ff");
    assertThat(RecordKey.of("\u001b[2J").text()).isEqualTo("0x1b5b324a");
  }

  @Test
  void whatNoBrokerWritesIsRefused() {
    assertThatThrownBy(() -> RecordKey.decode("a%2")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> RecordKey.decode("%zz")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> RecordKey.decode("ü")).isInstanceOf(IllegalArgumentException.class);
  }
}
