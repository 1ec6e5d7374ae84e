package io.millrace.tiering.store;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What `tier.store` names.
public sealed interface StoreAddress {

  String FORMS = "file:/path or s3://bucket/prefix";

  /// A folder that all brokers see.
  record Folder(Path path) implements StoreAddress {}

  /// @param prefix empty, or ends with a slash
  record Bucket(String name, String prefix) implements StoreAddress {}

  /// Paths and prefixes are taken as written, without percent escapes.
  ///
  /// @throws IllegalArgumentException if `text` has none of the [#FORMS]
  static StoreAddress parse(String text) {
    Matcher folder = Pattern.compile("file:(?://)?(/[^/].*)").matcher(text);
    if (folder.matches()) {
      return new Folder(Path.of(folder.group(1)).normalize());
    }
    Matcher bucket =
        Pattern.compile("s3://([\\w.-]+)((?:/(?!\\.\\.?(?:/|$))[^/?#]+)*)/?").matcher(text);
    if (bucket.matches()) {
      return new Bucket(bucket.group(1), (bucket.group(2) + "/").substring(1));
    }
    throw new IllegalArgumentException("names neither a folder by its absolute path nor a bucket");
  }
}
