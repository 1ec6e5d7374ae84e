package io.millrace.admin.config;

import io.millrace.admin.text.InvalidInput;
import io.millrace.admin.text.ShellWords;
import io.millrace.admin.text.Unit;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/// What people type, in Kafka's terms: whom a quota is for, then the quotas.
///
/// @param entity names by type; null for the default
/// @param rest the words behind them
public record QuotaWords(Map<String, @Nullable String> entity, List<String> rest) {
  public static final List<String> ENTITY_TYPES =
      List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

  private static final String DEFAULT = "default";

  private static final String WHO =
      "allowed: user NAME, client ID, user NAME client ID, ip ADDRESS. The name default stands"
          + " for each user, client or address without a quota of its own";

  private static final Map<String, String> TYPES =
      Map.of(
          "user", ClientQuotaEntity.USER,
          "client", ClientQuotaEntity.CLIENT_ID,
          "client-id", ClientQuotaEntity.CLIENT_ID,
          "ip", ClientQuotaEntity.IP);

  /// Quotas for users and clients.
  private static final Set<String> OF_CLIENTS =
      Set.of(
          "producer_byte_rate",
          "consumer_byte_rate",
          "request_percentage",
          "controller_mutation_rate");

  private static final Set<String> OF_ADDRESSES = Set.of("connection_creation_rate");

  /// Takes the names that come first.
  public static QuotaWords parse(List<String> words) {
    Map<String, @Nullable String> entity = new LinkedHashMap<>();
    int at = 0;
    while (at < words.size() && TYPES.containsKey(words.get(at))) {
      String type = TYPES.get(words.get(at));
      if (at + 1 == words.size() || words.get(at + 1).isEmpty()) {
        throw new InvalidInput("which " + words.get(at) + "?", WHO);
      }
      String name = words.get(at + 1);
      if (entity.containsKey(type)) {
        throw new InvalidInput("a quota is for one " + words.get(at), WHO);
      }
      entity.put(type, name.equals(DEFAULT) ? null : name);
      at += 2;
    }
    if (entity.size() > 1 && entity.containsKey(ClientQuotaEntity.IP)) {
      throw new InvalidInput("an IP quota cannot be combined with a user or client", WHO);
    }
    return new QuotaWords(entity, words.subList(at, words.size()));
  }

  /// With the names that brokers match: `User:alice` is `alice`, and surrounding blanks are
  /// dropped. A quota under the name as it was typed would limit nobody.
  public QuotaWords normalized() {
    Map<String, @Nullable String> names = new LinkedHashMap<>();
    entity.forEach((type, typed) -> names.put(type, typed == null ? null : name(type, typed)));
    return new QuotaWords(names, rest);
  }

  private static @Nullable String name(String type, String typed) {
    String name = typed.strip();
    if (type.equals(ClientQuotaEntity.USER)) {
      name = name.replaceFirst("^User:\\s*", "");
    }
    if (name.isEmpty() || name.equals("*")) {
      throw new InvalidInput("'" + typed + "' is not a name", WHO);
    }
    return name.equals(DEFAULT) ? null : name;
  }

  /// For quotas that exist. Other tools store a name as it was typed, so that form comes first.
  public QuotaWords among(Set<ClientQuotaEntity> existing) {
    return existing.stream().anyMatch(it -> it.entries().entrySet().containsAll(entity.entrySet()))
        ? this
        : normalized();
  }

  public void requireNothingElse() {
    if (!rest.isEmpty()) {
      throw new InvalidInput(rest.getFirst() + " is not a user, client or address", WHO);
    }
  }

  public ClientQuotaEntity named() {
    if (entity.isEmpty()) {
      throw new InvalidInput("specify the user, client or IP address of the quota", WHO);
    }
    return new ClientQuotaEntity(entity);
  }

  private Set<String> possible() {
    return entity.containsKey(ClientQuotaEntity.IP) ? OF_ADDRESSES : OF_CLIENTS;
  }

  /// The words behind the names as `KEY=VALUE`.
  public Map<String, Double> quotas() {
    if (rest.isEmpty()) {
      throw new InvalidInput("which quota?", allowed("=VALUE"));
    }
    Map<String, Double> quotas = new TreeMap<>();
    for (String word : rest) {
      int equals = word.indexOf('=');
      if (equals < 0) {
        throw new InvalidInput(word + " is not a quota", allowed("=VALUE"));
      }
      String key = key(word.substring(0, equals));
      quotas.put(key, amount(key, word.substring(equals + 1)));
    }
    return quotas;
  }

  /// The words behind the names as `KEY`.
  public List<String> keys() {
    return rest.stream().map(this::key).toList();
  }

  public String key(String word) {
    if (!possible().contains(word)) {
      throw new InvalidInput("there is no quota " + word + " for " + who(entity), allowed(""));
    }
    return word;
  }

  private String allowed(String suffix) {
    return "allowed: "
        + String.join(", ", possible().stream().sorted().map(key -> key + suffix).toList());
  }

  /// `10MB` are ten million bytes, `10MiB` some more.
  public static double amount(String key, String text) {
    boolean bytes = key.endsWith("_byte_rate");
    BigDecimal parsed = (bytes ? Unit.BYTES_PER_SECOND : Unit.PER_SECOND).parse(text);
    if (parsed == null || parsed.signum() < 0) {
      throw new InvalidInput(
          key + "=" + text + " is not a valid rate",
          bytes
              ? "for example: 10485760, 10MB or 10MiB, each per second"
              : "for example: 50 or 0.5");
    }
    double amount = parsed.doubleValue();
    if (amount <= 0) {
      throw new InvalidInput(key + " must be more than 0", "to block a client: millrace acl deny");
    }
    return amount;
  }

  /// The arguments that name an entity: `user alice client default`.
  public static List<String> words(Map<String, @Nullable String> entity) {
    return ENTITY_TYPES.stream()
        .filter(entity::containsKey)
        .flatMap(type ->
            Stream.of(
                type.equals(ClientQuotaEntity.CLIENT_ID) ? "client" : type,
                Objects.requireNonNullElse(entity.get(type), DEFAULT)))
        .toList();
  }

  /// The same, quoted for a shell.
  public static String who(Map<String, @Nullable String> entity) {
    return ShellWords.of(words(entity));
  }
}
