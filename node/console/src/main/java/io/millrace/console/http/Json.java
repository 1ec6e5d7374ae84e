package io.millrace.console.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.admin.api.JsonLimits;
import io.millrace.admin.client.CallFailure;
import io.millrace.network.http.Answer;
import java.io.IOException;
import java.util.Arrays;

/// Values as the pages read them: what is not known is left out.
final class Json {

  private static final int MAX_TOKENS = 20_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(JsonLimits.factory(MAX_TOKENS))
          .defaultPropertyInclusion(notNull())
          .build();

  private Json() {}

  private static JsonInclude.Value notNull() {
    return JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL);
  }

  static Answer answer(int status, Object value) {
    return new Answer(status, "application/json", bytes(value));
  }

  static byte[] line(Object value) {
    byte[] json = bytes(value);
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  private static byte[] bytes(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot serialize " + value.getClass() + " as JSON", e);
    }
  }

  /// @throws CallFailure where the body is no JSON object
  static JsonNode object(byte[] body) throws CallFailure {
    try {
      JsonNode read = MAPPER.readTree(body);
      if (read != null && read.isObject()) {
        return read;
      }
    } catch (IOException _) {
      // Said below: what the parser says of it quotes the body, which may hold a password.
    }
    throw CallFailure.badRequest(
        "The body must be a JSON object of at most " + MAX_TOKENS + " tokens");
  }
}
