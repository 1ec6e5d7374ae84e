package io.millrace.network.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An answer that is there whole. Immutable.
///
/// @param headers beside those that every answer has
public record Answer(int status, String type, byte[] body, Map<CharSequence, String> headers) {

  private static final int TAG_BYTES = 12;

  public Answer(int status, String type, byte[] body) {
    this(status, type, body, Map.of());
  }

  public static Answer text(int status, String text) {
    return new Answer(
        status, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /// The same with one header more.
  public Answer with(CharSequence name, String value) {
    Map<CharSequence, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return new Answer(status, type, body, more);
  }

  /// This answer, or the word that nothing has changed.
  ///
  /// @param tag of what the browser has
  public Answer unlessKnown(@Nullable String tag) {
    return tag != null && tag.equals(headers.get(HttpHeaderNames.ETAG))
        ? new Answer(304, type, new byte[0], headers)
        : this;
  }

  /// The same with a tag by which a browser finds out that nothing has changed.
  public Answer tagged() {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(body);
      byte[] some = Arrays.copyOf(digest, TAG_BYTES);
      return with(HttpHeaderNames.ETAG, '"' + Base64.getUrlEncoder().encodeToString(some) + '"');
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
