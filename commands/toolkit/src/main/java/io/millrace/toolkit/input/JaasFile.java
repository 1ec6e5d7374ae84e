package io.millrace.toolkit.input;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/// A JAAS file with a byte order mark or in UTF-16. The JDK would read the mark as part of the
/// first section's name.
public final class JaasFile extends Configuration {

  private final String text;
  private @Nullable Configuration parsed;

  private JaasFile(String text) {
    this.text = text;
  }

  /// Replaces the JDK's configuration if the file needs decoding.
  ///
  /// @param name the value of `java.security.auth.login.config`
  public static void install(String name) {
    try {
      byte[] bytes = Files.readAllBytes(Path.of(name.replaceFirst("^=?(file:)?", "")));
      if (TextEncoding.of(bytes, bytes.length).isPresent()) {
        setConfiguration(new JaasFile(TextFile.decode(bytes)));
      }
    } catch (IOException | InvalidPathException _) {
      // The JDK reports this when the file is needed.
    }
  }

  @Override
  public synchronized AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String section) {
    if (parsed == null) {
      parsed = parse();
    }
    return parsed.getAppConfigurationEntry(section);
  }

  /// The JDK's parser reads only URLs. The temporary copy is readable by its owner alone.
  private Configuration parse() {
    try {
      Path copy = Files.createTempFile("jaas", ".conf");
      try {
        return getInstance(
            "JavaLoginConfig", new URIParameter(Files.writeString(copy, text).toUri()));
      } finally {
        Files.delete(copy);
      }
    } catch (NoSuchAlgorithmException e) {
      throw new SecurityException(e.getCause());
    } catch (IOException e) {
      throw new SecurityException(
          "cannot convert it (" + e + "); save it as UTF-8 without a byte order mark");
    }
  }
}
