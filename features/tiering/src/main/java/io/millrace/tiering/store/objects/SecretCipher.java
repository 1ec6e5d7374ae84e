package io.millrace.tiering.store.objects;

import io.millrace.runtime.Entropy;
import io.millrace.runtime.Invariant;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/// Encrypts short values in the format of [Blocks]. A ciphertext is bound to its name.
public record SecretCipher(KeyRing keys) {
  public boolean hasKey() {
    return keys.currentId() != KeyRing.NO_KEY;
  }

  /// @return Base64
  public String encrypt(String name, byte[] secret, Entropy entropy) {
    Invariant.check(
        hasKey() && secret.length <= Blocks.CONTENT_BYTES, "a secret has a key and fits one block");
    try {
      ByteBuffer block =
          Blocks.toSeal(name, keys, secret.length)
              .seal(
                  0,
                  secret.length,
                  entropy.uuid().getLeastSignificantBits(),
                  (into, _) -> into.put(secret));
      return Base64.getEncoder().encodeToString(Utils.toArray(block));
    } catch (IOException e) {
      throw Invariant.broken("every JDK has AES-GCM", e);
    }
  }

  /// Empty if the key is absent or the text is damaged.
  public Optional<byte[]> decrypt(String name, String text) {
    try {
      Blocks blocks = Blocks.toOpen(name, keys);
      ByteBuffer secret =
          blocks.open(0, new ByteArrayInputStream(Base64.getDecoder().decode(text)));
      return blocks.isEncrypted() ? Optional.of(Utils.toArray(secret)) : Optional.empty();
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
