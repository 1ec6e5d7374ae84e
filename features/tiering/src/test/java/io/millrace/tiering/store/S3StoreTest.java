package io.millrace.tiering.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tiering.store.real.S3Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.Test;

class S3StoreTest {
  @Test
  void aServerThatTakesNoBytesKeepsNoThread() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      S3Store store =
          new S3Store(
              new StoreAddress.Bucket("bucket", ""),
              new StoreSettings(
                  Map.of(
                      StoreSettings.S3_ENDPOINT,
                      "http://127.0.0.1:" + deaf.getLocalPort(),
                      StoreSettings.S3_REGION,
                      "us-east-1",
                      StoreSettings.S3_ACCESS_KEY,
                      "test",
                      StoreSettings.S3_SECRET_KEY,
                      "test",
                      StoreSettings.TIMEOUT_MS,
                      "100")),
              Map.of());
      byte[] moreThanSocketsHold = new byte[16 << 20];

      assertThatThrownBy(() ->
              StoreBench.<String>await(then ->
                  store.put(
                      "key",
                      moreThanSocketsHold.length,
                      () -> new ByteArrayInputStream(moreThanSocketsHold),
                      then)))
          .hasCauseInstanceOf(IOException.class)
          .hasMessageContaining("s3://bucket/key");
      store.close();
    }
  }
}
