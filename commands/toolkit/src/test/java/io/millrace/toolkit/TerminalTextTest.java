package io.millrace.toolkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TerminalTextTest {
  @Test
  void controlCharactersAreShownAndNotObeyed() {
    assertThat(TerminalText.visible("\033[31mred\r\u009b2J\u202egnp\u007f"))
        .isEqualTo("\\x1b[31mred\\x0d\\u009b2J\\u202egnp\\x7f");
  }

  @Test
  void textOfAllScriptsLineEndsAndTabsStay() {
    String text = "ключ\t顿 👨\u200d💻\né";

    assertThat(TerminalText.visible(text)).isSameAs(text);
    assertThat(TerminalText.visible(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
  }

  @Test
  void bytesThatAreNoTextAreShown() {
    assertThat(TerminalText.visible(new byte[] {'a', (byte) 0xff, 0, 'b', (byte) 0xc3}))
        .isEqualTo("a\\xff\\x00b\\xc3");
  }

  @Test
  void jsonKeepsItsMeaning() throws IOException {
    String json = "{\"a\":\"\u009b1m\u007f\"}";

    assertThat(TerminalText.visibleJson(json)).isEqualTo("{\"a\":\"\\u009b1m\\u007f\"}");
    assertThat(Json.read(TerminalText.visibleJson(json))).isEqualTo(Json.read(json));
  }
}
