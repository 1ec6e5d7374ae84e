package io.millrace.tiering.store.real;

import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.utils.AttributeMap;

/// Makes the SDK's client. What `tier.s3.*` leaves open, the SDK finds in its usual places.
final class S3Clients {
  private S3Clients() {}

  /// May wait for the network, where the instance is asked for its region.
  static S3Client of(StoreSettings settings, S3PutOptions puts, EnvironmentProxy proxy) {
    ProxiedHttpService.install();
    Optional<String> endpoint = endpoint(settings);
    Optional<String> authorities =
        settings.text(StoreSettings.S3_CA_FILE).or(() -> variable("AWS_CA_BUNDLE"));
    Apache5HttpClient.Builder http = proxy.httpClient();
    authorities
        .map(Authorities::in)
        .ifPresent(trusted -> http.tlsTrustManagersProvider(() -> trusted));
    // Many S3-compatible servers know neither signed chunks nor the newer checksums.
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(
                new Connections(http, Duration.ofMillis(settings.getInt(StoreSettings.TIMEOUT_MS))))
            .forcePathStyle(
                Objects.requireNonNullElse(
                    settings.getBoolean(StoreSettings.S3_PATH_STYLE), endpoint.isPresent()))
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .requestChecksumCalculation(puts.checksums())
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    endpoint.ifPresent(url -> UnderscoredHost.setEndpoint(builder, url));
    settings
        .text(StoreSettings.S3_REGION)
        .map(Region::of)
        .or(() -> endpoint.map(_ -> regionOfOwnServer()))
        .ifPresent(builder::region);
    settings
        .text(StoreSettings.S3_ACCESS_KEY)
        .map(id ->
            AwsBasicCredentials.create(id, settings.text(StoreSettings.S3_SECRET_KEY).orElse("")))
        .map(StaticCredentialsProvider::create)
        .ifPresent(builder::credentialsProvider);
    return builder.build();
  }

  static Optional<String> endpoint(StoreSettings settings) {
    return settings
        .text(StoreSettings.S3_ENDPOINT)
        .or(() -> variable("AWS_ENDPOINT_URL_S3"))
        .or(() -> variable("AWS_ENDPOINT_URL"));
  }

  private static Optional<String> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
  }

  /// The instance's region says nothing about such a server.
  private static Region regionOfOwnServer() {
    return new AwsRegionProviderChain(
            new SystemSettingsRegionProvider(),
            new AwsProfileRegionProvider(),
            () -> Region.US_EAST_1)
        .getRegion();
  }

  /// A silent connection is given up early enough for the SDK to try another.
  private record Connections(Apache5HttpClient.Builder http, Duration timeout)
      implements SdkHttpClient.Builder<Connections> {
    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return new Deadlines(
          http.maxConnections(2 * StoreThreads.MOST)
              .socketTimeout(timeout.dividedBy(2))
              .buildWithDefaults(defaults),
          timeout.multipliedBy(2));
    }
  }

  /// Closes the connection of a request that the server does not take in.
  ///
  /// Sockets have no timeout for writing. The SDK's own deadlines interrupt the thread, which
  /// [StoreThreads] forbids.
  private record Deadlines(SdkHttpClient client, Duration deadline) implements SdkHttpClient {
    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
      ExecutableHttpRequest prepared = client.prepareRequest(request);
      return new ExecutableHttpRequest() {
        @Override
        public HttpExecuteResponse call() throws IOException {
          var alarm =
              ForkJoinPool.commonPool()
                  .schedule(prepared::abort, deadline.toMillis(), TimeUnit.MILLISECONDS);
          try {
            return prepared.call();
          } finally {
            alarm.cancel(false);
          }
        }

        @Override
        public void abort() {
          prepared.abort();
        }
      };
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
