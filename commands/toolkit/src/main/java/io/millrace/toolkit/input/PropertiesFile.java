package io.millrace.toolkit.input;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a file of properties in the encoding that its author's editor gave it.
///
/// Kafka reads such files as ISO-8859-1. That makes a byte order mark a part of the first key, and
/// two letters of each accented one. Here a file without a mark is UTF-8 where it can be.
final class PropertiesFile {

  private static final Logger LOG = LoggerFactory.getLogger(PropertiesFile.class);

  /// Directories may already exist under the name that Kafka read.
  private static final Set<String> DIRECTORIES = Set.of("log.dirs", "log.dir", "metadata.log.dir");

  /// White space, with the kinds that web pages and word processors bring.
  private static final Pattern MARGIN =
      Pattern.compile("^[\\s\\p{Z}\\uFEFF]+|[\\s\\p{Z}\\uFEFF]+$");

  private PropertiesFile() {}

  /// Keys and values, sorted by key.
  ///
  /// @throws IllegalArgumentException for a malformed `\\u` escape
  static Map<String, String> read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String text;
    try {
      text = TextFile.decode(bytes);
    } catch (CharacterCodingException e) {
      if (TextEncoding.of(bytes, bytes.length).isPresent()) {
        throw e;
      }
      return parse(new String(bytes, Charset.forName("windows-1252")), file);
    }
    Map<String, String> properties = parse(text, file);
    String latin = new String(bytes, StandardCharsets.ISO_8859_1);
    if (!text.equals(latin) && TextEncoding.of(bytes, bytes.length).isEmpty()) {
      Map<String, String> asKafka = parse(latin, file);
      DIRECTORIES.forEach(key ->
          properties.computeIfPresent(
              key, (_, named) -> existing(named, asKafka.getOrDefault(key, named))));
    }
    return properties;
  }

  private static String existing(String named, String asKafka) {
    String[] names = named.split(",");
    String[] old = asKafka.split(",");
    if (names.length != old.length) {
      return named;
    }
    for (int i = 0; i < names.length; i++) {
      if (!names[i].equals(old[i])
          && !Files.exists(Path.of(trim(names[i])))
          && Files.exists(Path.of(trim(old[i])))) {
        names[i] = old[i];
      }
    }
    return String.join(",", names);
  }

  private static Map<String, String> parse(String text, Path file) throws IOException {
    Map<String, String> parsed = new TreeMap<>();
    new Properties() {
      @Override
      public synchronized Object put(Object key, Object value) {
        String name = trim(key.toString());
        String now = trim(value.toString());
        String before = parsed.put(name, now);
        if (before != null && !before.equals(now)) {
          LOG.warn("{} sets {} more than once. The last value counts.", file, name);
        }
        return now;
      }
    }.load(new StringReader(text));
    return parsed;
  }

  private static String trim(String text) {
    return MARGIN.matcher(text).replaceAll("");
  }
}
