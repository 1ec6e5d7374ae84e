package io.millrace.tiering.store;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/// The properties `tier.*`, which Kafka does not have.
public final class StoreSettings extends AbstractConfig {
  public static final String STORE = "tier.store";
  public static final String READ_ONLY = "tier.read.only";
  public static final String CACHE_BYTES = "tier.cache.bytes";
  public static final String KEY_FILE = "tier.encryption.key.file";
  public static final String ENCRYPTION_REQUIRED = "tier.encryption.required";
  public static final String TIMEOUT_MS = "tier.request.timeout.ms";
  public static final String UPLOAD_PROOF = "tier.upload.proof";
  public static final String S3_ENDPOINT = "tier.s3.endpoint";
  public static final String S3_REGION = "tier.s3.region";
  public static final String S3_PATH_STYLE = "tier.s3.path.style";
  public static final String S3_CA_FILE = "tier.s3.ca.file";
  public static final String S3_SSE = "tier.s3.sse";
  public static final String S3_KMS_KEY = "tier.s3.sse.kms.key.id";
  public static final String S3_ACCESS_KEY = "tier.s3.access.key.id";
  public static final String S3_SECRET_KEY = "tier.s3.secret.access.key";

  /// All of them, typed as Kafka types its own.
  public static final ConfigDef DEFINITIONS = new ConfigDef();

  static {
    define(
        STORE,
        Type.STRING,
        "",
        readBy(StoreAddress::parse, StoreAddress.FORMS),
        "The store for tiered segments and backups. Implies"
            + " `remote.log.storage.system.enable=true`.");
    define(
        READ_ONLY,
        Type.BOOLEAN,
        false,
        null,
        "Prevents the broker from changing the store, for testing a restore.");
    define(
        CACHE_BYTES,
        Type.LONG,
        1L << 30,
        Range.atLeast(64L << 20),
        "The size of the read cache, in `remote-log-index-cache` of the first log"
            + " directory. It is emptied at startup.");
    define(
        KEY_FILE,
        Type.STRING,
        "",
        null,
        "A file of AES-256 keys, one per line. The first encrypts uploads, and all" + " decrypt.");
    define(ENCRYPTION_REQUIRED, Type.BOOLEAN, false, null, "Refuses to read unencrypted objects.");
    define(
        TIMEOUT_MS,
        Type.INT,
        30_000,
        Range.between(100, 3_600_000),
        "The timeout of one request, extended by the same time for every 32 MiB" + " transferred.");
    define(
        UPLOAD_PROOF,
        Type.STRING,
        "auto",
        ValidString.in("auto", "all", "ends"),
        "How much of each object is read back before an upload is committed. `auto` means"
            + " `ends` for a plugin, otherwise `all`.");
    define(
        S3_ENDPOINT,
        Type.STRING,
        "",
        readBy(StoreSettings::checkEndpoint, "http://host:port or https://host:port"),
        "The URL of an S3-compatible server. Defaults to `AWS_ENDPOINT_URL_S3`,"
            + " `AWS_ENDPOINT_URL`, then AWS.");
    define(
        S3_REGION,
        Type.STRING,
        "",
        null,
        "Defaults to `AWS_REGION`, the profile, then the EC2 instance's region, or"
            + " `us-east-1` with a custom endpoint.");
    define(
        S3_PATH_STYLE,
        Type.BOOLEAN,
        null,
        null,
        "Puts the bucket name in the path instead of the host name. Defaults to true with"
            + " a custom endpoint, and is always true if its name has an underscore.");
    define(
        S3_CA_FILE,
        Type.STRING,
        "",
        null,
        "CA certificates in PEM format. Defaults to `AWS_CA_BUNDLE`, then the JDK's"
            + " truststore.");
    define(
        S3_SSE,
        Type.STRING,
        "",
        ValidString.in("", "AES256", "aws:kms", "aws:kms:dsse"),
        "Server-side encryption. If unset, the bucket's default applies.");
    define(
        S3_KMS_KEY,
        Type.STRING,
        "",
        readBy(StoreSettings::checkKmsKey, "a KMS key id, ARN or alias"),
        "The key for server-side encryption, instead of the AWS managed key. Implies"
            + " `aws:kms`.");
    define(
        S3_ACCESS_KEY,
        Type.STRING,
        "",
        null,
        "Defaults to the AWS credential chain: environment, web identity, profile,"
            + " container, instance. SSO profiles are not supported.");
    define(S3_SECRET_KEY, Type.PASSWORD, "", null, "The secret for `tier.s3.access.key.id`.");
  }

  /// @throws ConfigException at the first value that cannot be
  public StoreSettings(Map<String, ?> properties) {
    super(DEFINITIONS, properties, false);
    if (getBoolean(ENCRYPTION_REQUIRED) && text(KEY_FILE).isEmpty()) {
      throw new ConfigException(ENCRYPTION_REQUIRED, true, "Also set " + KEY_FILE);
    }
  }

  /// The value of a key of text; empty where it is not set.
  public Optional<String> text(String key) {
    Object value = get(key);
    return Optional.of(value instanceof Password secret ? secret.value() : value.toString())
        .filter(it -> !it.isEmpty());
  }

  /// Whether an upload reads all of its bytes back, or only the last ones. Plugins keep what is
  /// read in caches of their own, so they are spared unless the user asks.
  public boolean provesAll() {
    String proof = getString(UPLOAD_PROOF);
    return proof.equals("auto") ? text(STORE).isPresent() : proof.equals("all");
  }

  private static void define(
      String key,
      Type type,
      @Nullable Object unset,
      ConfigDef.@Nullable Validator validator,
      String description) {
    DEFINITIONS.define(key, type, unset, validator, Importance.LOW, description);
  }

  private static ConfigDef.Validator readBy(Consumer<String> parser, String forms) {
    return LambdaValidator.with(
        (key, value) -> {
          try {
            if (!value.toString().isEmpty()) {
              parser.accept(value.toString());
            }
          } catch (IllegalArgumentException e) {
            throw new ConfigException(key, "[hidden]", e.getMessage());
          }
        },
        () -> forms);
  }

  private static void checkKmsKey(String id) {
    if (!id.matches("\\p{Graph}{1,2048}")) {
      throw new IllegalArgumentException("is not a KMS key id, ARN or alias");
    }
  }

  private static void checkEndpoint(String url) {
    if (!url.matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?(/[\\w./-]*)?")) {
      throw new IllegalArgumentException("must be a server URL without credentials or a query");
    }
  }
}
