package io.millrace.cli.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.config.QuotaWords;
import io.millrace.admin.text.InvalidInput;
import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Words become quotas, and quotas the same words again.
class QuotaWordsTest {

  private static QuotaWords parse(String words) {
    return QuotaWords.parse(List.of(words.split(" ")));
  }

  @Test
  void namesComeFirstThenQuotas() {
    QuotaWords words =
        parse("user alice client default producer_byte_rate=10 request_percentage=5");
    assertThat(words.named().entries())
        .containsEntry("user", "alice")
        .containsEntry("client-id", null);
    assertThat(words.quotas())
        .containsEntry("producer_byte_rate", 10.0)
        .containsEntry("request_percentage", 5.0);
    assertThat(QuotaWords.who(words.entity())).isEqualTo("user alice client default");
  }

  @Test
  void aListIsOfNames() {
    CommandRun run = CommandRun.of("quota", "list", "alice");
    assertThat(run.status()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("alice is not a user", "user NAME");
  }

  @ParameterizedTest
  @CsvSource({"1,1", "10MB,10000000", "10MiB,10485760", "1.5kb/s,1500", "2GiB,2147483648"})
  void bytesMayHaveAUnit(String text, double bytes) {
    assertThat(parse("user a consumer_byte_rate=" + text).quotas().values()).containsExactly(bytes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "producer_byte_rate=1 | specify the user",
        "user | which user?",
        "user a | which quota?",
        "user a user b producer_byte_rate=1 | one user",
        "user a ip 10.0.0.1 producer_byte_rate=1 | cannot be combined",
        "user a rate=1 | no quota rate for user a",
        "ip 10.0.0.1 producer_byte_rate=1 | no quota producer_byte_rate for ip 10.0.0.1",
        "user a producer_byte_rate | producer_byte_rate is not a quota",
        "user a producer_byte_rate=fast | is not a valid rate",
        "user a request_percentage=1MB | is not a valid rate",
        "user a producer_byte_rate=0 | more than 0",
        "user a producer_byte_rate=-5 | is not a valid rate",
      })
  void whatIsWrongIsSaidBeforeTheClusterIsCalled(String words, String problem) {
    assertThatThrownBy(
            () -> {
              QuotaWords parsed = parse(words);
              parsed.named();
              parsed.quotas();
            })
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining(problem);
    CommandRun run = CommandRun.of(("quota set " + words).split(" "));
    assertThat(run.status()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains(problem);
  }

  @Test
  void aUserIsNamedAsBrokersMatchItButAStoredNameStaysReachable() {
    QuotaWords typed = QuotaWords.parse(List.of("user", "User:auditor "));

    assertThat(typed.normalized().entity()).containsEntry("user", "auditor");
    assertThat(typed.among(Set.of())).isEqualTo(typed.normalized());
    assertThat(typed.among(Set.of(typed.named()))).isEqualTo(typed);
  }
}
