package io.millrace.tiering.store.real;

import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculationResolver;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/// The checksum and the server-side encryption of every PUT.
///
/// Buckets with Object Lock require a checksum. Not all S3-compatible servers accept the SDK's
/// CRC32 header, so they get `Content-MD5` by default.
record S3PutOptions(
    RequestChecksumCalculation checksums, @Nullable String encryption, @Nullable String kmsKey) {

  /// @throws ConfigException if the settings contradict each other, or the environment is invalid
  static S3PutOptions of(StoreSettings settings) {
    Optional<String> key = settings.text(StoreSettings.S3_KMS_KEY);
    String encryption =
        settings.text(StoreSettings.S3_SSE).orElse(key.isPresent() ? "aws:kms" : null);
    if (key.isPresent() && "AES256".equals(encryption)) {
      throw new ConfigException(
          StoreSettings.S3_SSE,
          encryption,
          "uses no KMS key. Set it to aws:kms, or remove " + StoreSettings.S3_KMS_KEY);
    }
    return new S3PutOptions(resolveChecksums(settings), encryption, key.orElse(null));
  }

  private static RequestChecksumCalculation resolveChecksums(StoreSettings settings) {
    try {
      return RequestChecksumCalculationResolver.create()
          .profileFile(ProfileFile::defaultProfileFile)
          .profileName(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
          .defaultChecksumCalculation(
              S3Clients.endpoint(settings).isPresent() && settings.provesAll()
                  ? RequestChecksumCalculation.WHEN_REQUIRED
                  : RequestChecksumCalculation.WHEN_SUPPORTED)
          .resolve();
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new ConfigException(
          "AWS_REQUEST_CHECKSUM_CALCULATION, or request_checksum_calculation in the AWS profile, must be when_supported or when_required: "
              + e.getMessage());
    }
  }

  /// May read the whole content.
  PutObjectRequest.Builder request(Supplier<InputStream> content)
      throws IOException, NoSuchAlgorithmException {
    PutObjectRequest.Builder put =
        PutObjectRequest.builder().serverSideEncryption(encryption).ssekmsKeyId(kmsKey);
    if (checksums == RequestChecksumCalculation.WHEN_REQUIRED) {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      try (InputStream bytes = content.get()) {
        bytes.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), md5));
      }
      put.contentMD5(Base64.getEncoder().encodeToString(md5.digest()));
    }
    return put;
  }
}
