package io.millrace.tiering.store.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import org.apache.hc.core5.http.HttpHost;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentProxyTest {

  private static String proxyFor(String url, Map<String, String> environment) {
    return String.valueOf(
        new EnvironmentProxy(environment).determineProxy(HttpHost.create(URI.create(url)), null));
  }

  @Test
  void theSchemeOfTheRequestSelectsTheVariable() {
    var both =
        Map.of(
            "HTTPS_PROXY",
            "ignored:1",
            "https_proxy",
            "my_proxy:3128",
            "HTTP_PROXY",
            "http://plain/");
    assertThat(proxyFor("https://s3.test", both)).isEqualTo("http://my_proxy:3128");
    assertThat(proxyFor("http://s3.test", both)).isEqualTo("http://plain:80");
    assertThat(proxyFor("http://s3.test", Map.of("HTTPS_PROXY", "p:1"))).isEqualTo("null");
    assertThat(proxyFor("https://s3.test", Map.of("HTTP_PROXY", "p:1"))).isEqualTo("http://p:1");
  }

  @ParameterizedTest
  @CsvSource({
    "*, s3.test, true",
    "'other, S3.test', bucket.s3.test, true",
    ".s3.test, s3.test, true",
    "*.test, s3.test, true",
    "3.test, s3.test, false",
    "s3.test:443, s3.test, true",
    "s3.test:443, s3.test:9000, false",
    "192.0.2.0/25, 192.0.2.127, true",
    "192.0.2.0/25, 192.0.2.128, false",
    "192.0.2.0/25, s3.test, false",
    "::1, [::1]:9000, true",
    "'', s3.test, false"
  })
  void noProxyExcludesHosts(String noProxy, String host, boolean direct) {
    assertThat(proxyFor("https://" + host, Map.of("HTTPS_PROXY", "p:1", "NO_PROXY", noProxy)))
        .isEqualTo(direct ? "null" : "http://p:1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "socks5://u:secret@p:1",
        "http://u:secret word@p",
        "u:secret@p:port",
        "u:secret@p:99999",
        "http://"
      })
  void anInvalidUrlIsRejectedWithoutShowingItsPassword(String url) {
    assertThatThrownBy(() -> new EnvironmentProxy(Map.of("HTTPS_PROXY", url)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("secret");
  }
}
