package io.millrace.admin.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.ApiJson;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReviewTest {
  private static final Risk LOSS = Risk.of(Risk.Kind.LOSES_RECORDS, "topic t", "Deletes it.");

  record Request(List<String> accept) implements Consent {}

  @Test
  void consentCoversOnlyTheNamedKind() {
    Review review = Review.of(LOSS.requiringConsent());

    assertThat(Review.of(LOSS).unaccepted(List.of())).isEmpty();
    assertThat(review.unaccepted(List.of("loses-records"))).isEmpty();
    assertThatThrownBy(() -> review.requireAccepted(List.of("unknown")))
        .hasMessageEndingWith("--accept loses-records");
    assertThatThrownBy(() -> review.requireAccepted(List.of("all")))
        .hasMessageContaining("Valid names");
  }

  @Test
  void consentDoesNotOverrideARefusal() {
    assertThatThrownBy(() -> Review.refused("No.").requireAccepted(List.of("loses-records")))
        .hasMessage("No.");
  }

  @Test
  void theEncodingSuitsEarlierAndLaterReleases() {
    String json = ApiJson.write(LOSS);

    assertThat(ApiJson.write(new Request(List.of()))).isEqualTo("{}");
    assertThat(ApiJson.read(Risk.class, json)).isEqualTo(LOSS);
    assertThat(ApiJson.read(Risk.class, json.replace("loses-records", "new")).kind())
        .isEqualTo(Risk.Kind.UNKNOWN);
  }
}
