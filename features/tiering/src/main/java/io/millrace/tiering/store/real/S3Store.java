package io.millrace.tiering.store.real;

import io.millrace.runtime.ObjectStore;
import io.millrace.tiering.store.StoreAddress;
import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.security.cert.CertificateException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// Objects in a bucket of S3 or of a compatible server. The first request makes the client.
public final class S3Store implements ObjectStore {
  private final StoreAddress.Bucket bucket;
  private final S3PutOptions puts;
  private final OnDemand<S3Client> client;
  private final StoreThreads writers = StoreThreads.writers();
  private final StoreThreads readers = StoreThreads.readers();

  public S3Store(StoreAddress.Bucket bucket, StoreSettings settings) {
    this(bucket, settings, System.getenv());
  }

  /// @param environment has the proxy variables
  public S3Store(
      StoreAddress.Bucket bucket, StoreSettings settings, Map<String, String> environment) {
    EnvironmentProxy proxy = new EnvironmentProxy(environment);
    this.bucket = bucket;
    this.puts = S3PutOptions.of(settings);
    this.client = new OnDemand<>(() -> S3Clients.of(settings, puts, proxy));
  }

  @Override
  public void put(String key, long bytes, Supplier<InputStream> content, Answer<String> then) {
    writers.run(
        then,
        explained(
            key,
            () -> {
              client
                  .get()
                  .putObject(
                      puts.request(content)
                          .bucket(bucket.name())
                          .key(bucket.prefix() + key)
                          .build(),
                      RequestBody.fromContentProvider(
                          content::get, bytes, "application/octet-stream"));
              return key;
            }));
  }

  @Override
  public <T> void get(
      String key, long position, long length, RangeReader<T> reader, Answer<T> then) {
    String range = "bytes=" + position + "-" + (length == TO_END ? "" : position + length - 1);
    readers.run(
        then,
        explained(
            key,
            () -> {
              try (InputStream body =
                  client
                      .get()
                      .getObject(get ->
                          get.bucket(bucket.name()).key(bucket.prefix() + key).range(range))) {
                return reader.read(new YieldingStream(body));
              }
            }));
  }

  @Override
  public void list(String folder, Answer<List<Entry>> then) {
    readers.run(
        then,
        explained(
            folder,
            () ->
                client
                    .get()
                    .listObjectsV2Paginator(
                        list -> list.bucket(bucket.name()).prefix(bucket.prefix() + folder))
                    .contents()
                    .stream()
                    .filter(object -> !object.key().endsWith("/"))
                    .map(object ->
                        new Entry(object.key().substring(bucket.prefix().length()), object.size()))
                    .sorted(Comparator.comparing(Entry::key))
                    .toList()));
  }

  @Override
  public void folders(String folder, Answer<List<String>> then) {
    readers.run(
        then,
        explained(
            folder,
            () ->
                client
                    .get()
                    .listObjectsV2Paginator(list ->
                        list.bucket(bucket.name()).prefix(bucket.prefix() + folder).delimiter("/"))
                    .commonPrefixes()
                    .stream()
                    .map(common -> common.prefix().substring(bucket.prefix().length()))
                    .toList()));
  }

  @Override
  public void delete(String key, Answer<String> then) {
    writers.run(
        then,
        explained(
            key,
            () -> {
              try {
                client
                    .get()
                    .deleteObject(
                        delete -> delete.bucket(bucket.name()).key(bucket.prefix() + key));
              } catch (NoSuchKeyException _) {
                // Some servers say so where S3 answers with success.
              }
              return key;
            }));
  }

  @Override
  public void close() {
    writers.close();
    readers.close();
    client.close();
  }

  private <T> Callable<T> explained(String key, Callable<T> request) {
    String url = "s3://" + bucket.name() + "/" + bucket.prefix() + key;
    return () -> {
      try {
        return request.call();
      } catch (NoSuchKeyException e) {
        throw new NoSuchFileException(url, null, "no such object");
      } catch (SdkException e) {
        throw new IOException(url + ": " + e.getMessage() + remedy(e), e);
      }
    };
  }

  private static String remedy(SdkException failure) {
    if (failure instanceof S3Exception refusal) {
      return remedy(refusal.statusCode());
    }
    return failure.getCause() instanceof SSLHandshakeException handshake
            && handshake.getCause() instanceof CertificateException
        ? ". Set " + StoreSettings.S3_CA_FILE + " to the authority of the server's certificate"
        : "";
  }

  private static String remedy(int status) {
    return switch (status) {
      case 301 -> ". Set " + StoreSettings.S3_REGION + " to the bucket's region";
      case 401, 403 -> ". Check the credentials and their permissions on the bucket";
      case 404 -> ". Create the bucket, or correct " + StoreSettings.STORE;
      case 407 -> ". Check the user and password in HTTPS_PROXY or HTTP_PROXY";
      default -> "";
    };
  }
}
