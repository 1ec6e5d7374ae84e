package io.millrace.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.replica.ReplicaPlan;
import io.millrace.fuzz.Mutation;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every registered operation and alias, with valid, mistyped and mutated parameters.
class ManagementFuzzTest {

  private static final int INPUTS = 1_500;

  private static final List<String> VALUES =
      List.of(
          "null",
          "true",
          "-1",
          "1e999",
          "99999999999999999999",
          "{}",
          "[]",
          "[null]",
          "[[1]]",
          "\"\"",
          "\"%\"",
          "\"\\ud800\"",
          "[".repeat(2_000),
          '"' + "x".repeat(3_000) + '"');

  private static final List<String> WORDS =
      List.of(
          "events",
          "missing",
          "1:0",
          "User:a",
          "read",
          "topic",
          "127.0.0.1",
          ReplicaPlan.OPERATION.path());

  private final FuzzPlan plan = new FuzzPlan(INPUTS);
  private final RandomGenerator random = plan.random();

  @Test
  void everyCallGetsAResultOrAClientError(@TempDir Path dir) throws Exception {
    try (FuzzedNode node = new FuzzedNode(dir, 1);
        FuzzClient client = new FuzzClient(node.port())) {
      NodeFuzzTest.createTopic(node, "events", Map.of());
      List<Operation<?, ?>> operations = node.assembly.operations().registry().operations();
      Set<Errors> seen = EnumSet.noneOf(Errors.class);
      for (int i = 0; plan.next(); i++) {
        ApiMessage request = request(operations.get(i % operations.size()));
        seen.addAll(errors(client, request));

        String input = plan.describe(new byte[0]) + request;
        assertThat(seen)
            .as(input)
            .doesNotContain(
                Errors.UNKNOWN_SERVER_ERROR,
                Errors.REQUEST_TIMED_OUT,
                Errors.THROTTLING_QUOTA_EXCEEDED);
        assertThat(node.faults).as(input).isEmpty();
        assertThat(node.handlerFaults()).as(input).isZero();
      }
      assertThat(seen).contains(Errors.NONE, Errors.INVALID_REQUEST, Errors.RESOURCE_NOT_FOUND);
    }
  }

  private static Set<Errors> errors(FuzzClient client, ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return client.ask("fuzz", api, api.latestVersion(), request).errorCounts().keySet();
  }

  private ApiMessage request(Operation<?, ?> operation) {
    StringJoiner json = new StringJoiner(",", "{", "}");
    StringJoiner query = new StringJoiner("&", operation.path() + "?", "");
    for (RecordComponent parameter : operation.request().getRecordComponents()) {
      String name = parameter.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
      String value = random.nextInt(4) == 0 ? any(VALUES) : plausible(parameter.getType());
      json.add('"' + name + "\":" + value);
      query.add(name + "=" + value.replace("\"", ""));
    }
    return switch (random.nextInt(6)) {
      case 0 -> read(maybeMutate(operation.path()), any(VALUES));
      case 1 ->
          KafkaTransport.change(operation, maybeMutate(any(WORDS)), maybeMutate(json.toString()));
      case 2, 3 -> read(maybeMutate(query.toString()), "");
      default -> read(operation.path(), maybeMutate(json.toString()));
    };
  }

  private String plausible(Class<?> type) {
    if (type.isEnum()) {
      return '"' + ((Enum<?>) any(List.of(type.getEnumConstants()))).name() + '"';
    }
    return type.isPrimitive() ? String.valueOf(random.nextInt(3)) : '"' + any(WORDS) + '"';
  }

  private String maybeMutate(String text) {
    if (random.nextInt(3) > 0) {
      return text;
    }
    byte[] mutated = new Mutation(random).of(text.getBytes(StandardCharsets.UTF_8));
    // Must still fit into a protocol string.
    return new String(mutated, 0, Math.min(mutated.length, 10_000), StandardCharsets.UTF_8);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static ApiMessage read(String name, String key) {
    return new DescribeConfigsRequestData()
        .setResources(
            List.of(
                new DescribeConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(name)
                    .setConfigurationKeys(List.of(key))));
  }
}
