package io.millrace.console.records.schema;

import io.millrace.console.records.schema.RegisteredSchema.Reference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Schemas that were asked for. What the registry does not have, or does not answer, is not asked
/// again for a while: a search meets thousands of such records. Thread-safe.
final class SchemaCache {

  private static final Logger LOG = LoggerFactory.getLogger(SchemaCache.class);
  private static final int MOST = 1_000;
  private static final int MOST_REFERENCES = 200;
  private static final int MOST_VERSIONS = 50;
  private static final int MAX_MISSES = 100;
  private static final long PAUSE_NANOS = 30_000_000_000L;

  /// @param schema null where there is none
  private record Known(@Nullable CompiledSchema schema, long sinceNanos) {}

  private final SchemaRegistry registry;
  private final Cache<SchemaId, Known> known = new LRUCache<>(MOST);

  /// Failed lookups by subject. Other binary formats can look like a new id in every record.
  private final Map<String, Integer> misses = new HashMap<>();

  private long missesSinceNanos = System.nanoTime();
  private long silentSinceNanos;
  private boolean silent;

  SchemaCache(SchemaRegistry registry) {
    this.registry = registry;
  }

  private @Nullable CompiledSchema load(SchemaId id) throws IOException, InterruptedException {
    return switch (id) {
      case SchemaId.Numeric(long number) -> compile(registry.schema(number));
      case SchemaId.Guid(var guid) -> compile(registry.schema(guid));
      case SchemaId.Global(long number) -> compile(registry.avroByGlobalId(number));
      case SchemaId.Latest(String subject) -> compile(registry.schema(subject, "latest"));
      case SchemaId.Fingerprint(String subject, long fingerprint) ->
          newest(
              subject,
              schema -> schema instanceof AvroSchema avro && avro.fingerprint() == fingerprint);
    };
  }

  private @Nullable CompiledSchema newest(String subject, Predicate<CompiledSchema> wanted)
      throws IOException, InterruptedException {
    var versions = registry.versions(subject).reversed();
    for (int version : versions.subList(0, Math.min(versions.size(), MOST_VERSIONS))) {
      CompiledSchema schema = compile(registry.schema(subject, Integer.toString(version)));
      if (schema != null && wanted.test(schema)) {
        return schema;
      }
    }
    return null;
  }

  /// @param subject of the key or value that has this id
  synchronized @Nullable CompiledSchema get(SchemaId id, String subject) {
    long now = System.nanoTime();
    Known before = known.get(id);
    boolean immutable = !(id instanceof SchemaId.Latest);
    if (before != null
        && ((immutable && before.schema() != null) || now - before.sinceNanos() < PAUSE_NANOS)) {
      return before.schema();
    }
    if (now - missesSinceNanos >= PAUSE_NANOS) {
      misses.clear();
      missesSinceNanos = now;
    }
    if ((silent && now - silentSinceNanos < PAUSE_NANOS)
        || misses.getOrDefault(subject, 0) >= MAX_MISSES) {
      return null;
    }
    silent = false;
    CompiledSchema schema = null;
    try {
      schema = load(id);
    } catch (IOException e) {
      LOG.warn("The console cannot fetch a schema ({}): {}", id, e.toString());
      silent = true;
      silentSinceNanos = System.nanoTime();
      return null;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
    if (schema == null) {
      misses.merge(subject, 1, Integer::sum);
    }
    known.put(id, new Known(schema, System.nanoTime()));
    return schema;
  }

  private @Nullable CompiledSchema compile(@Nullable RegisteredSchema schema)
      throws IOException, InterruptedException {
    if (schema == null) {
      return null;
    }
    Map<String, String> files = new LinkedHashMap<>();
    collect(schema, files);
    files.put("", schema.text());
    try {
      return switch (schema.type()) {
        case "AVRO" -> AvroSchema.of(new ArrayList<>(files.values()));
        case "PROTOBUF" -> ProtobufSchema.of(files);
        default -> CompiledSchema.JSON;
      };
    } catch (IOException e) {
      // The registry answers; this one schema is of no use.
      LOG.warn("The console cannot use a schema: {}", e.getMessage());
      return null;
    }
  }

  /// What a schema builds on comes before it.
  private void collect(RegisteredSchema schema, Map<String, String> files)
      throws IOException, InterruptedException {
    for (Reference reference : schema.references()) {
      if (files.containsKey(reference.name())) {
        continue;
      }
      if (files.size() == MOST_REFERENCES) {
        throw new IOException("more than " + MOST_REFERENCES + " schemas refer to each other");
      }
      RegisteredSchema other =
          registry.schema(reference.subject(), Integer.toString(reference.version()));
      if (other != null) {
        // Before its own references are followed, since they may lead back.
        files.put(reference.name(), other.text());
        collect(other, files);
        String text = files.remove(reference.name());
        files.put(reference.name(), text == null ? other.text() : text);
      }
    }
  }
}
