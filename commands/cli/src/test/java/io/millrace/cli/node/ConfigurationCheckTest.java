package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `millrace start --check`.
class ConfigurationCheckTest {
  @TempDir Path directory;

  @Test
  void aValidConfigurationIsDescribedAndNothingIsMade() throws IOException {
    Path data = directory.resolve("data");
    CommandRun run = check("log.dirs=" + data);

    assertThat(run.status()).isZero();
    assertThat(run.out()).contains("is valid: node 7", data + "  is not formatted yet");
    assertThat(data).doesNotExist();
  }

  @Test
  void aWrongValueAndAnUnusableDirectoryAreTold() throws IOException {
    assertThat(check("log.dirs=" + directory + "\nnum.partitions=x").status()).isEqualTo(2);

    Path file = Files.writeString(directory.resolve("a-file"), "");
    CommandRun run = check("log.dirs=" + file);
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.out()).contains(file + "  CANNOT BE USED");
  }

  @ParameterizedTest
  @CsvSource({
    "SSL, num.partitions=1, there is no certificate",
    "SSL, ssl.keystore.location=missing.pem, missing.pem",
    "SSL, ssl.truststore.location=missing.jks, missing.jks",
    "SSL, ssl.enabled.protocols=TLSv9, TLSv9",
    "SSL, ssl.engine.factory.class=java.lang.String, SslEngineFactory",
    "SASL_PLAINTEXT, sasl.enabled.mechanisms=PLAIN, sasl.jaas.config",
    "PLAINTEXT, audit.log.file=., audit.log.file",
    "PLAINTEXT, log.file=., the log cannot be written"
  })
  void filesAndClassesAreOpened(String protocol, String line, String reason) throws IOException {
    CommandRun run = checkListener(protocol, line);

    assertThat(run.status()).isNotZero();
    assertThat(run.out()).doesNotContain("is valid");
    assertThat(run.err()).contains(reason).doesNotContain("\tat ");
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, console.masks=a:value=hidden, console.masks",
    "127.0.0.1, console.schema.registry.url=registry:8081, console.schema.registry.url",
    "127.0.0.1, console.openid.issuer=issuer, console.openid",
    "0.0.0.0, console.read.only=true, clear text"
  })
  void consoleSettingsAreValidated(String host, String line, String reason) throws IOException {
    CommandRun run = checkListener("PLAINTEXT", "console.listener=" + host + ":9292\n" + line);

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains(reason);
  }

  @Test
  void aKeyThatDoesNotMatchItsCertificateFailsBothChecksAndTheStart() throws IOException {
    CommandRun.of("cert", "create", "node", "127.0.0.1", "--dir", directory.toString());
    Path store = directory.resolve("node.pem");
    assertThat(checkListener("SSL", "ssl.keystore.location=" + store).status()).isZero();
    String key = "(?s)-----BEGIN PRIVATE KEY.*END PRIVATE KEY-----";
    Matcher otherKey =
        Pattern.compile(key).matcher(Files.readString(directory.resolve("ca-key.pem")));
    assertThat(otherKey.find()).isTrue();
    Files.writeString(store, Files.readString(store).replaceFirst(key, otherKey.group()));

    String file = directory.resolve("server.properties").toString();
    for (CommandRun run :
        List.of(
            CommandRun.of("start", "-c", file, "--check"),
            CommandRun.of("cert", "check", "-c", file),
            CommandRun.of("start", "-c", file))) {
      assertThat(run.status()).isEqualTo(1);
      assertThat(run.out() + run.err()).contains("the private key must match the certificate");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--cluster-id=one, 0, belongs to cluster one",
    "--cluster-id=two, 1, not to two",
    "--set=node.id=8, 1, belongs to node 7",
    "'--add-scram=SCRAM-SHA-512=[name=a,password-file=absent]', 2, cannot read absent"
  })
  void storedIdsAndPasswordFilesAreChecked(String option, int status, String message)
      throws IOException {
    Files.writeString(directory.resolve("meta.properties"), "version=1\nnode.id=7\ncluster.id=one");
    Files.createDirectory(directory.resolve("__cluster_metadata-0"));
    CommandRun run = check("log.dirs=" + directory, option);

    assertThat(run.status()).isEqualTo(status);
    assertThat(run.out() + run.err()).contains(message);
  }

  @ParameterizedTest
  @CsvSource({
    "--release-version=4.3, 0, is valid",
    "--set=controller.quorum.bootstrap.servers=127.0.0.1:1, 0, is valid",
    "--release-version=9.9, 1, the newest is",
    "--feature=group.version=9, 1, group.version=9",
    "--feature=absent=1, 1, no such feature",
    "--cluster-id=a;b, 1, is not a cluster id",
    "--cluster-id=one --initial-controllers=7@127.0.0.1, 1, id@host:port:directory-id"
  })
  void formatOptionsAreChecked(String options, int status, String message) throws IOException {
    CommandRun run = check("log.dirs=" + directory.resolve("data"), options.split(" "));

    assertThat(run.out() + run.err()).contains(message);
    assertThat(run.status()).isEqualTo(status);
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void anUnmountedDiskIsReported() throws IOException {
    Path used = Files.createDirectories(directory.resolve("a/orders-0")).getParent();
    Files.writeString(used.resolve("meta.properties"), "version=1\nnode.id=7\ncluster.id=one");
    CommandRun run = check("log.dirs=" + used + "," + directory.resolve("b"));

    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("If a disk is not mounted");
  }

  @ParameterizedTest
  @CsvSource({
    "FileConfigProvider, NoSuchFileException: absent.properties",
    "AbsentProvider, ClassNotFoundException"
  })
  void aFailingConfigProviderPrintsNoStackTrace(String provider, String cause) throws IOException {
    CommandRun run =
        check(
            """
            config.providers=file
            config.providers.file.class=org.apache.kafka.common.config.provider.%s
            num.partitions=${file:absent.properties:partitions}
            """
                .formatted(provider));

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(cause).doesNotContain("\tat ");
  }

  @ParameterizedTest
  @CsvSource({"absent.keytab, is missing", "empty.keytab, has no usable key"})
  void aKeytabNeedsTheKeyOfItsPrincipal(String name, String reason) throws IOException {
    Files.write(directory.resolve("empty.keytab"), new byte[] {5, 2});
    CommandRun run =
        checkListener(
            "SASL_PLAINTEXT",
            """
            listener.name.users.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule \
            required useKeyTab=true storeKey=true keyTab="%s" principal="kafka/localhost@TEST";
            """
                .formatted(directory.resolve(name)));

    assertThat(run.status()).isNotZero();
    assertThat(run.err()).contains(name, "kafka/localhost@TEST", reason);
  }

  private CommandRun checkListener(String protocol, String line) throws IOException {
    return check(
        """
        listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,USERS://127.0.0.1:0
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:%s
        log.dirs=%s
        ssl.keystore.type=PEM
        %s
        """
            .formatted(protocol, directory.resolve("data"), line));
  }

  private CommandRun check(String lines, String... options) throws IOException {
    Path file = directory.resolve("server.properties");
    Files.writeString(
        file,
        """
        process.roles=broker,controller
        node.id=7
        listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
        controller.listener.names=CONTROLLER
        """
            + lines);
    List<String> arguments = new ArrayList<>(List.of("start", "-c", file.toString(), "--check"));
    arguments.addAll(List.of(options));
    return CommandRun.of(arguments.toArray(String[]::new));
  }
}
