package io.millrace.metadata.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonTextTest {

  private static final String VOTE =
      """
      {"clusterId":"","leaderId":-1,"appliedOffset":12345678901,"votedDirectoryId":"a-_Z",\
      "currentVoters":[{"voterId":1},{"voterId":2}],"none":null,"empty":[],"data_version":0}\
      """;

  @ParameterizedTest
  @ValueSource(strings = {VOTE, "{}", "\uFEFF{\r\n\t\"a\" : [ 1 , { } ] ,\r\n \"b\": \" \" }\n"})
  void readsWhatJacksonReads(String json) throws IOException {
    byte[] text = json.getBytes(UTF_8);
    assertThat(JsonText.read(text)).isEqualTo(new ObjectMapper().readTree(text));
  }

  @Test
  void writesWhatItHasRead() throws IOException {
    assertThat(JsonText.write(JsonText.read(VOTE.getBytes(UTF_8)))).asString(UTF_8).isEqualTo(VOTE);
  }

  @Test
  void refusesATextThatIsCutAnywhere() {
    byte[] text = VOTE.getBytes(UTF_8);
    for (int length = 0; length < text.length; length++) {
      byte[] cut = Arrays.copyOf(text, length);
      assertThatIOException().isThrownBy(() -> JsonText.read(cut));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "{}{}",
        "{,}",
        "{\"a\":1,}",
        "{\"a\":1 \"b\":2}",
        "{\"a\":[1 2]}",
        "{\"a\":1.5}",
        "{\"a\":1-1}",
        "{\"a\":99999999999999999999}",
        "{\"a\":\"\\\"\"}",
        "{\"a\":\"\0\"}",
        "{\"a\":[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]}"
      })
  void refusesWhatNoVotersFileHolds(String json) {
    assertThatIOException().isThrownBy(() -> JsonText.read(json.getBytes(UTF_8)));
  }
}
