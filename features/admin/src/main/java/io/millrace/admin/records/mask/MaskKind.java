package io.millrace.admin.records.mask;

import io.millrace.admin.records.value.Mask;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// What is shown instead of a hidden value.
enum MaskKind {
  HIDE {
    @Override
    String instead(String text) {
      return Mask.DOTS;
    }
  },
  /// The last four characters of a value that has eight or more.
  LAST4 {
    @Override
    String instead(String text) {
      return text.length() < 8 ? Mask.DOTS : Mask.DOTS + text.substring(text.length() - 4);
    }
  },
  /// Equal values look alike, until the node starts again.
  HASH {
    @Override
    String instead(String text) {
      try {
        Mac mac = Mac.getInstance(ALGORITHM);
        mac.init(SECRET);
        byte[] hash = mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        return "#" + HexFormat.of().formatHex(hash, 0, 6);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("every JDK has " + ALGORITHM, e);
      }
    }
  };

  private static final String ALGORITHM = "HmacSHA256";
  private static final SecretKeySpec SECRET = secret();

  abstract String instead(String text);

  static @Nullable MaskKind of(String word) {
    for (MaskKind kind : values()) {
      if (kind.name().toLowerCase(Locale.ROOT).equals(word)) {
        return kind;
      }
    }
    return null;
  }

  /// Without it, anybody could hash all card numbers and compare.
  private static SecretKeySpec secret() {
    byte[] secret = new byte[32];
    new SecureRandom().nextBytes(secret);
    return new SecretKeySpec(secret, ALGORITHM);
  }
}
