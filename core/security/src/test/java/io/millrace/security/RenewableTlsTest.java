package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.runtime.TlsSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RenewableTlsTest {

  private static final Path CERTIFICATES = Path.of("src/test/resources/certificates");

  @TempDir private Path directory;

  /// The settings of a listener that trusts the authority and shows this certificate.
  private static Map<String, Object> settings(Path store) {
    Map<String, Object> settings = new HashMap<>();
    settings.put("ssl.protocol", "TLSv1.3");
    settings.put("ssl.enabled.protocols", List.of("TLSv1.3"));
    settings.put("ssl.cipher.suites", List.of());
    settings.put("ssl.keymanager.algorithm", "SunX509");
    settings.put("ssl.trustmanager.algorithm", "PKIX");
    settings.put("ssl.client.auth", "required");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.location", store.toString());
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.location", CERTIFICATES.resolve("authority.pem").toString());
    return settings;
  }

  private static Map<String, Object> settings(String certificate) {
    return settings(CERTIFICATES.resolve(certificate + ".pem"));
  }

  private static RenewableTls ofNodes(Map<String, Object> settings) {
    return new RenewableTls("NODES", true, settings);
  }

  private static byte[] bytes(String certificate) throws IOException {
    return Files.readAllBytes(CERTIFICATES.resolve(certificate + ".pem"));
  }

  /// Writes a later version of a store.
  private static void write(Path store, byte[] bytes) throws IOException {
    FileTime before = Files.getLastModifiedTime(store);
    Files.write(store, bytes);
    Files.setLastModifiedTime(store, FileTime.fromMillis(before.toMillis() + 5_000));
  }

  @Test
  void aFileThatWasWrittenAnewCountsOnceAndAHalfWrittenOneNever() throws IOException {
    Path store = Files.write(directory.resolve("node.pem"), bytes("node1"));
    Map<String, Object> settings = settings(store);
    RenewableTls tls = ofNodes(settings);
    TlsSettings first = tls.get();

    tls.renew(settings);
    assertThat(tls.get()).isSameAs(first);

    byte[] next = bytes("node1-next");
    write(store, Arrays.copyOf(next, next.length / 3));
    tls.renew(settings);
    assertThat(tls.get()).isSameAs(first);

    write(store, next);
    tls.renew(settings);
    TlsSettings second = tls.get();
    assertThat(second).isNotSameAs(first);

    tls.renew(settings);
    assertThat(tls.get()).isSameAs(second);
  }

  @Test
  void namesStayUnlessTheSettingsLetThemChange() {
    RenewableTls tls = ofNodes(settings("node1"));
    Map<String, Object> otherName = settings("node2");
    Map<String, Object> otherHost = settings("node1-other-host");

    assertThatThrownBy(() -> tls.check(otherName))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("CN=node2", "ssl.allow.dn.changes");
    assertThatThrownBy(() -> tls.check(otherHost))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("[one]", "ssl.allow.san.changes");

    otherName.put("ssl.allow.dn.changes", true);
    tls.check(otherName);
    otherHost.put("ssl.allow.san.changes", true);
    tls.check(otherHost);
  }

  @Test
  void aCertificateThatOtherNodesWouldNotTrustIsRefusedOnTheirListenerOnly() {
    Map<String, Object> settings = settings("self-signed");
    Map<String, Object> next = settings("self-signed-next");

    assertThatThrownBy(() -> ofNodes(settings).check(next))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("Other nodes would not trust the new certificate");
    new RenewableTls("CLIENTS", false, settings).check(next);
  }

  @Test
  void anExpiredCertificateCanBeReplacedButNotUsed() {
    ofNodes(settings("expired")).check(settings("node1"));

    assertThatThrownBy(() -> ofNodes(settings("node1")).check(settings("expired")))
        .isInstanceOf(ConfigException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "wrong-key, true, must match",
    "wrong-key, false, must match",
    "expired, true, expired at",
    "expired, false, expired at"
  })
  void theWorkingCertificateStaysIfATrialHandshakeFails(
      String certificate, boolean ofNodes, String reason) {
    RenewableTls tls = new RenewableTls("ANY", ofNodes, settings("node1"));
    TlsSettings working = tls.get();

    tls.renew(settings(certificate));

    assertThat(tls.get()).isSameAs(working);
    assertThatThrownBy(() -> tls.check(settings(certificate))).hasMessageContaining(reason);
    assertThatThrownBy(ofNodes(settings(certificate))::requireUsable).hasMessageContaining(reason);
  }

  @Test
  void suitesThatDoNotSuitTheProtocolFailTheTrial() {
    Map<String, Object> settings = settings("node1");
    settings.put("ssl.cipher.suites", List.of("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"));
    assertThatThrownBy(ofNodes(settings)::requireUsable).hasMessageContaining("trial handshake");
  }

  @Test
  void unknownSuitesAreIgnoredUnlessNoneIsLeft() {
    Map<String, Object> settings = settings("node1");
    settings.put("ssl.cipher.suites", List.of("UNKNOWN", "TLS_AES_256_GCM_SHA384"));
    assertThat(ofNodes(settings).get().engines().server().getEnabledCipherSuites())
        .containsExactly("TLS_AES_256_GCM_SHA384");
    settings.put("ssl.cipher.suites", List.of("UNKNOWN"));
    assertThatThrownBy(() -> ofNodes(settings)).hasMessageContaining("ssl.cipher.suites");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pkcs1", "sec1", "reversed"})
  void otherPemFormsAreReadFromAFileAndInline(String form) throws IOException {
    Map<String, Object> inline = settings(form);
    Password text = new Password(new String(bytes(form), StandardCharsets.US_ASCII));
    inline.remove("ssl.keystore.location");
    inline.put("ssl.keystore.key", text);
    inline.put("ssl.keystore.certificate.chain", text);

    for (Map<String, Object> settings : List.of(settings(form), inline)) {
      RenewableTls tls = ofNodes(settings);
      tls.requireUsable();
      assertThat(tls.chain().getFirst().getSubjectX500Principal()).hasToString("CN=node1");
      TlsSettings first = tls.get();
      tls.renew(settings);
      assertThat(tls.get()).isSameAs(first);
    }
  }

  @Test
  void aConvertedFileIsRenewed() throws IOException {
    Path store = Files.write(directory.resolve("node.pem"), bytes("reversed"));
    RenewableTls tls = ofNodes(settings(store));
    List<X509Certificate> before = tls.chain();

    write(store, bytes("sec1"));
    tls.renew(settings(store));

    assertThat(tls.chain().getFirst()).isNotEqualTo(before.getFirst());
  }

  /// A plug-in with a setting of its own.
  public static final class RelocatingFactory extends DefaultSslEngineFactory {
    @Override
    public void configure(Map<String, ?> configs) {
      super.configure(settings(String.valueOf(configs.get("plugin.certificate"))));
    }
  }

  @Test
  void anEngineFactoryGetsItsOwnSettingsAndServesEveryConnection() {
    RenewableTls tls =
        ofNodes(
            Map.of(
                "ssl.engine.factory.class",
                RelocatingFactory.class,
                "plugin.certificate",
                "node2"));

    tls.requireMutualTrust();
    assertThat(tls.chain().getFirst().getSubjectX500Principal()).hasToString("CN=node2");
    assertThat(tls.get().provider()).isInstanceOf(TlsSettings.EnginesOnly.class);
  }
}
