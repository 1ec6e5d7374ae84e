package io.millrace.tiering.store.objects;

import io.millrace.runtime.Invariant;
import io.millrace.tiering.store.StoreSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The keys of `tier.encryption.key.file`: one a line, 32 bytes in Base64. Immutable.
///
/// The first key encrypts, and all decrypt. Each object has a key of its own: the HMAC-SHA256 of
/// its name. A key's id is the first four bytes of the HMAC of the empty name, with the lowest bit
/// set.
public final class KeyRing {
  public static final KeyRing EMPTY = new KeyRing(new LinkedHashMap<>(), false);

  /// The id in blocks that are not encrypted.
  static final int NO_KEY = 0;

  private static final String HMAC = "HmacSHA256";

  private final SequencedMap<Integer, byte[]> keys;
  private final boolean required;

  private KeyRing(SequencedMap<Integer, byte[]> keys, boolean required) {
    this.keys = keys;
    this.required = required;
  }

  /// @throws IOException naming the line that is no key, without its content
  public static KeyRing parse(String text) throws IOException {
    SequencedMap<Integer, byte[]> keys = new LinkedHashMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.matches("[A-Za-z0-9+/]{43}=?")) {
        byte[] key = Base64.getDecoder().decode(line);
        keys.putIfAbsent(ByteBuffer.wrap(derive(key, "")).getInt() | 1, key);
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw new IOException("line " + (i + 1) + " is not 32 bytes in Base64");
      }
    }
    if (keys.isEmpty()) {
      throw new IOException("the file holds no key");
    }
    return new KeyRing(keys, false);
  }

  /// The same keys, for a reader that refuses unencrypted blocks.
  KeyRing asRequired() {
    return new KeyRing(keys, true);
  }

  boolean isRequired() {
    return required;
  }

  int currentId() {
    return keys.isEmpty() ? NO_KEY : keys.firstEntry().getKey();
  }

  SecretKeySpec keyOf(String object, int id) throws IOException {
    byte[] key = keys.get(id);
    if (key == null) {
      throw new IOException(
          "%s is encrypted with a key (id %08x) that is not in %s"
              .formatted(object, id, StoreSettings.KEY_FILE));
    }
    return new SecretKeySpec(derive(key, object), "AES");
  }

  private static byte[] derive(byte[] key, String name) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(name.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw Invariant.broken("every JDK has " + HMAC, e);
    }
  }
}
