package io.millrace.acceptance.programs;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Signs in over TLS by each mechanism it is given, writes a record and reads it again. Prints a
/// line for each: what it has read, or why it was refused. Runs on any Java client since 2.8, and on Java 17.
///
///     JavaSignIn BOOTSTRAP CA TOPIC USER MECHANISM=SECRET…
public final class JavaSignIn {

  private JavaSignIn() {}

  public static void main(String[] words) throws Exception {
    for (int i = 4; i < words.length; i++) {
      String mechanism = words[i].substring(0, words[i].indexOf('='));
      Properties settings = new Properties();
      settings.put("bootstrap.servers", words[0]);
      settings.put("security.protocol", "SASL_SSL");
      settings.put("ssl.truststore.type", "PEM");
      settings.put("ssl.truststore.location", words[1]);
      settings.put("sasl.mechanism", mechanism);
      String secret = words[i].substring(mechanism.length() + 1);
      settings.put("sasl.jaas.config", jaas(mechanism, words[3], secret));
      if (mechanism.equals("OAUTHBEARER")) {
        settings.put("sasl.login.callback.handler.class", GivenToken.class.getName());
      }
      try {
        System.out.println(mechanism + ": " + writeAndRead(settings, words[2], mechanism));
      } catch (ExecutionException e) {
        System.out.println(mechanism + ": " + e.getCause());
      }
    }
  }

  private static String jaas(String mechanism, String user, String secret) {
    String module =
        switch (mechanism) {
          case "PLAIN" -> "plain.PlainLoginModule";
          case "OAUTHBEARER" -> "oauthbearer.OAuthBearerLoginModule";
          default -> "scram.ScramLoginModule";
        };
    return "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
        .formatted(module, user, secret);
  }

  private static String writeAndRead(Properties settings, String topic, String value)
      throws Exception {
    RecordMetadata written;
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      written = producer.send(new ProducerRecord<>(topic, value)).get();
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      TopicPartition partition = new TopicPartition(topic, written.partition());
      consumer.assign(Collections.singletonList(partition));
      consumer.seek(partition, written.offset());
      long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (System.nanoTime() < deadline) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(500))) {
          return "read " + record.value();
        }
      }
    }
    return "nothing read in 60 s";
  }

  /// Hands over the token that the settings hold in the place of a password.
  public static final class GivenToken implements AuthenticateCallbackHandler {
    private String token = "";

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> entries) {
      token = String.valueOf(entries.get(0).getOptions().get("password"));
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
      for (Callback callback : callbacks) {
        if (!(callback instanceof OAuthBearerTokenCallback asked)) {
          throw new UnsupportedCallbackException(callback);
        }
        asked.token(new Token(token, System.currentTimeMillis()));
      }
    }

    @Override
    public void close() {}
  }

  private record Token(String value, Long startTimeMs) implements OAuthBearerToken {

    @Override
    public Set<String> scope() {
      return Collections.emptySet();
    }

    @Override
    public long lifetimeMs() {
      return startTimeMs + Duration.ofHours(1).toMillis();
    }

    @Override
    public String principalName() {
      return "";
    }
  }
}
