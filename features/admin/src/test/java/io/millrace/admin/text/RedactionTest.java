package io.millrace.admin.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql://db:5432/shop?user=app&password=hunter2&ssl=true",
        "jdbc:postgresql://db:5432/shop?user=app@db&password=x@hunter2",
        "jdbc:sqlserver://db;user=app;Password={a; hunter2}",
        "jdbc:oracle:thin:app/hunter2@db:1521/shop",
        "mongodb://app:a@/hunter2@db/shop",
        "redis://:hunter2@db",
        "{\"connection.password\": \"a\\\" hunter2\"}",
        "PlainLoginModule required password='a hunter2';",
        "aws.secret.access.key = hunter2",
        "Authorization: Bearer hunter2.abc",
        "CREATE USER app PASSWORD 'hunter2'"
      })
  void removesCredentials(String text) {
    assertThat(Redaction.withoutSecrets("Cannot use " + text + " today"))
        .startsWith("Cannot use ")
        .endsWith(" today")
        .doesNotContain("hunter2");
  }

  @Test
  void keepsMessagesWithoutCredentials() {
    String text = "jdbc:postgresql://db:5432/shop: password authentication failed for user \"app\"";
    assertThat(Redaction.withoutSecrets(text)).isEqualTo(text);
  }

  @Test
  void removesHiddenTopicsAndTheirPartitions() {
    assertThat(Redaction.apply("'pay', pay-12, payday, pay.eu and pay.", "pay"::equals))
        .isEqualTo("'[hidden]', [hidden], payday, pay.eu and [hidden]");
  }
}
