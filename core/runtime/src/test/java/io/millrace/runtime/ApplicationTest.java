package io.millrace.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicationTest {

  private static final InetAddress ONE = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress OTHER = InetAddress.ofLiteral("192.0.2.2");

  @ParameterizedTest
  @CsvSource({
    "checkout, checkout",
    "worker17, worker*",
    "consumer-orders-12, consumer-orders-*",
    "k8s-billing-3, k8s-billing-*",
    "consumer-b2b-api-1, consumer-b2b-api-*",
    "fluentd-x7kpq, fluentd-*",
    "job-a3fe, job-*",
    "job-o4aub9ei, job-*",
    "3fa85f64-5717-4562-b3fc-2c963f66afa6, *",
    "checkout-7d9f8b6c5-xk2, checkout-*",
    "consumer-abcdef12-face-4b1d-a000-0123456789ab-3, consumer-*",
    "app-1-StreamThread-2-producer, app-*-StreamThread-*-producer"
  })
  void instancesShareOneClientId(String id, String pattern) {
    assertThat(Application.of("User:a", id, ONE)).isEqualTo(new Application("User:a", pattern, ""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "k8s-billing",
        "b2b-api",
        "B2B_API",
        "billing.e2e",
        "i18n",
        "s3-sink",
        "ec2-monitor",
        "2fa-service",
        "log4j-appender",
        "sink-neo4j",
        "oauth2proxy"
      })
  void aNameWithADigitIsKept(String id) {
    assertThat(Application.of("User:a", id, ONE).clientId()).isEqualTo(id);
  }

  @Test
  void onlyAnonymousClientsWithDefaultIdsAreToldApartByAddress() {
    assertThat(Application.of("User:ANONYMOUS", "producer-1", ONE))
        .isEqualTo(Application.of("User:ANONYMOUS", "producer-2", ONE))
        .isNotEqualTo(Application.of("User:ANONYMOUS", "producer-1", OTHER));
    assertThat(Application.of("User:ANONYMOUS", "checkout", ONE))
        .isEqualTo(Application.of("User:ANONYMOUS", "checkout", OTHER));
  }

  @Test
  void aClientIdIsBoundedAndStaysOnOneLine() {
    assertThat(Application.of("User:a", "x\n".repeat(10_000), ONE).clientId())
        .isEqualTo("x?".repeat(64));
  }
}
