package io.millrace.connect.worker;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.OwnerFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/// The `USER:PASSWORD` of a worker's REST API, for Kafka's extension for Basic authentication. That
/// line is also a valid file of its login module. A worker forwards a request to its leader with
/// the caller's credentials, so all workers of a group need the same.
public record RestCredentials(Path file) {
  static final String EXTENSIONS = "rest.extension.classes";

  private static final String PACKAGE = "org.apache.kafka.connect.rest.basic.auth.extension.";
  private static final int PASSWORD_BYTES = 24;

  /// Null if the file does not exist.
  public @Nullable String read() throws IOException {
    if (!Files.exists(file)) {
      return null;
    }
    String credentials = Files.readString(file).strip();
    // The login module would accept everyone if the file had no user.
    if (!credentials.matches("[\\w.-]+:[\\w.~+/-][\\w.~+/=-]*")) {
      throw CommandFailure.usage(
          file + " is not one line USER:PASSWORD, of letters, digits and . _ ~ + / = -",
          "correct it, or delete it and start the worker again");
    }
    return credentials;
  }

  /// Makes the worker of this process require these credentials, and creates them if necessary.
  /// Does nothing if its properties have their own choice of authentication.
  public void require(Map<String, String> worker) throws IOException {
    if (ConnectRisks.choosesAuthentication(worker)) {
      return;
    }
    if (read() == null) {
      byte[] password = new byte[PASSWORD_BYTES];
      new SecureRandom().nextBytes(password);
      OwnerFile.write(file, "millrace:" + HexFormat.of().formatHex(password) + "\n");
    }
    worker.put(EXTENSIONS, PACKAGE + "BasicAuthSecurityRestExtension");
    var login =
        new AppConfigurationEntry(
            PACKAGE + "PropertyFileLoginModule",
            AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
            Map.of("file", file.toString()));
    Configuration others = Configuration.getConfiguration();
    Configuration.setConfiguration(
        new Configuration() {
          @Override
          public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
            return name.equals("KafkaConnect")
                ? new AppConfigurationEntry[] {login}
                : others.getAppConfigurationEntry(name);
          }
        });
  }
}
