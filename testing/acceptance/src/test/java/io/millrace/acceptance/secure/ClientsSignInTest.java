package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every client signs in over TLS by every mechanism that it has, writes a record and reads it.
@OnlyMillrace
class ClientsSignInTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("sign-in");
  private static final NodeProcess NODE = NodeProcess.withClientListener(DIRECTORY, "SASL_SSL");
  private static final String CLIENTS = NODE.address("CLIENTS");
  private static final Authority AUTHORITY = new Authority(DIRECTORY);

  private static String token = "";

  @BeforeAll
  static void start() throws Exception {
    RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("ours");
    Path keys = Files.writeString(DIRECTORY.resolve("keys"), new JsonWebKeySet(key).toJson());
    token = signed(key);
    NODE.with(
        """
        offsets.topic.replication.factor=1
        group.initial.rebalance.delay.ms=0
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        listener.name.clients.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
        listener.name.clients.plain.sasl.jaas.config=\
        org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="of-alice";
        listener.name.clients.sasl.oauthbearer.jwks.endpoint.url=%s
        listener.name.clients.sasl.oauthbearer.expected.issuer=ours
        listener.name.clients.sasl.oauthbearer.expected.audience=kafka
        """
            .formatted(AUTHORITY.renew("node"), keys.toUri()));
    NODE.start(
            "--add-scram",
            "SCRAM-SHA-256=[name=alice,password=of-alice]",
            "--add-scram",
            "SCRAM-SHA-512=[name=alice,password=of-alice]")
        .awaitReady();
  }

  private static String signed(RsaJsonWebKey key) throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer("ours");
    claims.setAudience("kafka");
    claims.setSubject("alice");
    claims.setIssuedAtToNow();
    claims.setExpirationTimeMinutesInTheFuture(60);
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setKey(key.getPrivateKey());
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setAlgorithmHeaderValue("RS256");
    return signature.getCompactSerialization();
  }

  @AfterAll
  static void stop() {
    NODE.stop();
  }

  /// What a client says that tries all mechanisms, first with the right secrets, then with others.
  private static List<String> said(String client) throws IOException {
    String topic = Suite.unique("letters");
    List<String> words =
        new ArrayList<>(List.of(CLIENTS, AUTHORITY.ca().toString(), topic, "alice"));
    for (String password : List.of("of-alice", "guess")) {
      for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512")) {
        words.add(mechanism + "=" + password);
      }
      words.add("OAUTHBEARER=" + (password.equals("guess") ? token + "x" : token));
    }
    return SignInClient.program(client, words).run().expectSuccess().lines();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.8", "3.9", "4.3", "4.4", "kafkajs"})
  void aClientSignsInByEveryMechanismAndIsToldWhyItIsRefused(String client) throws IOException {
    List<String> said = said(client);

    assertThat(said.subList(0, 4))
        .containsExactly(
            "PLAIN: read PLAIN",
            "SCRAM-SHA-256: read SCRAM-SHA-256",
            "SCRAM-SHA-512: read SCRAM-SHA-512",
            "OAUTHBEARER: read OAUTHBEARER");
    // kafkajs does not look at what a broker says to a token.
    assertRefused(said, client.equals("kafkajs") ? "current SASL state" : "invalid_token");
  }

  private static void assertRefused(List<String> said, String ofToken) {
    assertThat(said).hasSize(8);
    assertThat(said.get(4)).startsWith("PLAIN: ").contains("Invalid username or password");
    assertThat(said.get(5)).contains("invalid credentials with SASL mechanism SCRAM-SHA-256");
    assertThat(said.get(6)).contains("invalid credentials with SASL mechanism SCRAM-SHA-512");
    assertThat(said.get(7)).startsWith("OAUTHBEARER: ").contains(ofToken);
    assertThat(NODE.output()).contains("token is refused");
  }

  @Test
  void librdkafkaSignsInByScramIfItIsNewEnoughElseTheLogSaysWhyNot() throws IOException {
    List<String> said = said("Python");

    assertThat(said).contains("PLAIN: read PLAIN", "OAUTHBEARER: read OAUTHBEARER");
    assertRefused(said, "invalid_token");
    String version = "import confluent_kafka as k; print('librdkafka', k.libversion()[0])";
    if (hasScram(Program.ofSystem("/usr/bin/python3", "python3", "-c", version))) {
      assertThat(said)
          .contains("SCRAM-SHA-256: read SCRAM-SHA-256", "SCRAM-SHA-512: read SCRAM-SHA-512");
    } else {
      assertThat(NODE.output())
          .contains("SCRAM-SHA-256: Invalid client nonce", "SCRAM-SHA-512: Invalid client nonce");
    }
  }

  /// Before 2.6.1 librdkafka sends a nonce that Kafka 4 refuses, too.
  private static boolean hasScram(Program tellingItsVersion) {
    String said = tellingItsVersion.run().expectSuccess().out();
    Matcher librdkafka = Pattern.compile("librdkafka ([\\d.]+)").matcher(said);
    assertThat(librdkafka.find()).as(said).isTrue();
    return Version.parse(librdkafka.group(1)).compareTo(Version.parse("2.6.1")) >= 0;
  }

  /// OAUTHBEARER is not among them: kcat cannot be handed a signed token.
  @ParameterizedTest
  @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
  void kcatSignsInByPlainAndByScramIfItIsNewEnough(String mechanism) throws IOException {
    String topic = Suite.unique("letters");
    Path letter = Files.writeString(DIRECTORY.resolve(topic), "of kcat\n");
    String refusal =
        mechanism.equals("PLAIN")
            ? "Invalid username or password"
            : "invalid credentials with SASL mechanism " + mechanism;

    Program.Ended written = kcat(mechanism, "of-alice", "-P", "-t", topic).reading(letter).run();

    if (mechanism.equals("PLAIN") || hasScram(Program.ofSystem("kcat", "kcat", "-V"))) {
      written.expectSuccess();
      Program reader =
          kcat(mechanism, "of-alice", "-C", "-e", "-q", "-o", "beginning", "-t", topic);
      assertThat(reader.run().expectSuccess().lines()).containsExactly("of kcat");
    } else {
      assertThat(written.err()).contains(refusal);
      assertThat(NODE.output()).contains(mechanism + ": Invalid client nonce");
    }
    assertThat(kcat(mechanism, "guess", "-L", "-m", "3").run().err()).contains(refusal);
  }

  private static Program kcat(String mechanism, String password, String... words) {
    List<String> all = new ArrayList<>(List.of("-b", CLIENTS));
    for (String setting :
        List.of(
            "security.protocol=sasl_ssl",
            "ssl.ca.location=" + AUTHORITY.ca(),
            "sasl.mechanism=" + mechanism,
            "sasl.username=alice",
            "sasl.password=" + password)) {
      all.addAll(List.of("-X", setting));
    }
    all.addAll(List.of(words));
    return Program.ofSystem("kcat", "kcat", all.toArray(String[]::new));
  }
}
