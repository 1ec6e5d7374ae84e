package io.millrace.admin.records.mask;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.value.Mask;
import io.millrace.admin.records.value.Values;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaskPathTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "items.ssn",
        "items[*].ssn",
        "items[].ssn",
        "items[0].ssn",
        "$.items[*].ssn",
        "$..ssn",
        "$['items'][*]['ssn']"
      })
  void commonPathNotationsMaskTheField(String path) {
    assertThat(masked(path, "{\"items\":[{\"ssn\":1,\"n\":2}]}"))
        .isEqualTo("{\"items\":[{\"ssn\":\"••••\",\"n\":2}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ssn", "$.ssn", "person.ssn"})
  void aPathMatchesAtAnyDepth(String path) {
    assertThat(masked(path, "{\"payload\":{\"after\":{\"person\":[{\"SSN\":1,\"lessn\":2}]}}}"))
        .isEqualTo("{\"payload\":{\"after\":{\"person\":[{\"SSN\":\"••••\",\"lessn\":2}]}}}");
  }

  @Test
  void aStringOfJsonIsHiddenOnlyIfItCanHaveTheField() {
    assertThat(masked("ssn", "{\"after\":{\"doc\":\"{\\\"SSN\\\":123}\"}}")).doesNotContain("123");
    assertThat(masked("ssn", "{\"doc\":\"{\\\"\\\\u0073sn\\\":123}\"}")).doesNotContain("123");
    assertThat(masked("ssn", "{\"after\":{\"doc\":\"{\\\"n\\\":123}\"}}")).contains("123");
  }

  @Test
  void aPathStillMatchesLiterally() {
    assertThat(masked("user[pin]", "{\"user[pin]\":1}")).isEqualTo("{\"user[pin]\":\"••••\"}");
    assertThat(masked("$id", "{\"$id\":1,\"id\":2}")).isEqualTo("{\"$id\":\"••••\",\"id\":2}");
  }

  @Test
  void aSideTopicHasTheMasksOfItsTopic() {
    Masks masks = Masks.of("pay:value=hide");
    assertThat(masks.in("pay.diverged").value().isNone()).isFalse();
    assertThat(masks.in("mail.diverged").value().isNone()).isTrue();
  }

  private static String masked(String path, String json) {
    Mask mask = Masks.of("t:value." + path + "=hide").in("t").value();
    return new Values((_, _, _) -> null)
        .read(null, StoredBytes.of(json.getBytes(UTF_8)), null, mask)
        .text();
  }
}
