package io.millrace.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.millrace.tiering.store.real.S3Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The headers of a PUT, as a server receives them.
class S3PutTest {

  /// The SDK reads it in the same place as `AWS_REQUEST_CHECKSUM_CALCULATION`.
  private static final String CALCULATION = "aws.requestChecksumCalculation";

  private static final String BODY = "123456789";
  private static final String MD5 = "JfnnlDI7RTiF9RgfG2JNCw==";
  private static final String CRC32 = "y/Q5Jg==";

  private HttpServer server;
  private volatile Headers headers;
  private volatile String body;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          headers = exchange.getRequestHeaders();
          body = Utils.utf8(exchange.getRequestBody().readAllBytes());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    System.clearProperty(CALCULATION);
    server.stop(0);
  }

  private void put(Map<String, String> extra) {
    Map<String, String> settings = new HashMap<>(extra);
    settings.put(StoreSettings.STORE, "s3://bucket");
    settings.put(StoreSettings.S3_ENDPOINT, "http://127.0.0.1:" + server.getAddress().getPort());
    settings.put(StoreSettings.S3_REGION, "us-east-1");
    settings.put(StoreSettings.S3_ACCESS_KEY, "test");
    settings.put(StoreSettings.S3_SECRET_KEY, "test");
    S3Store store =
        new S3Store(new StoreAddress.Bucket("bucket", ""), new StoreSettings(settings), Map.of());
    try {
      StoreBench.<String>await(then ->
          store.put("key", BODY.length(), () -> new ByteArrayInputStream(Utils.utf8(BODY)), then));
    } finally {
      store.close();
    }
    assertThat(body).isEqualTo(BODY);
  }

  @ParameterizedTest
  @CsvSource({
    "auto,, false",
    "ends,, true",
    "auto, when_supported, true",
    "ends, WHEN_REQUIRED, false"
  })
  void everyPutHasOneChecksum(String proof, String calculation, boolean crc) {
    if (calculation != null) {
      System.setProperty(CALCULATION, calculation);
    }
    put(Map.of(StoreSettings.UPLOAD_PROOF, proof));
    assertThat(headers.getFirst("x-amz-checksum-crc32")).isEqualTo(crc ? CRC32 : null);
    assertThat(headers.getFirst("Content-MD5")).isEqualTo(crc ? null : MD5);
  }

  @ParameterizedTest
  @CsvSource({
    "'', '',",
    "AES256, '', AES256",
    "aws:kms, '', aws:kms",
    "'', alias/tier, aws:kms",
    "aws:kms:dsse, alias/tier, aws:kms:dsse"
  })
  void requestsServerSideEncryption(String mode, String key, String expected) {
    put(Map.of(StoreSettings.S3_SSE, mode, StoreSettings.S3_KMS_KEY, key));
    assertThat(headers.getFirst("x-amz-server-side-encryption")).isEqualTo(expected);
    assertThat(headers.getFirst("x-amz-server-side-encryption-aws-kms-key-id"))
        .isEqualTo(key.isEmpty() ? null : key);
  }

  @Test
  void invalidOptionsAreRejectedBeforeAnyRequest() {
    assertThatThrownBy(
            () -> put(Map.of(StoreSettings.S3_SSE, "AES256", StoreSettings.S3_KMS_KEY, "k")))
        .hasMessageContaining("uses no KMS key");
    assertThatThrownBy(() -> put(Map.of(StoreSettings.S3_KMS_KEY, "a\nb")))
        .hasMessageContaining("is not a KMS key");
    System.setProperty(CALCULATION, "always");
    assertThatThrownBy(() -> put(Map.of()))
        .hasMessageContaining("AWS_REQUEST_CHECKSUM_CALCULATION");
    assertThat(body).isNull();
  }
}
