package io.millrace.admin.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.RecordComponent;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Parses the parameters of an operation. Unknown parameters are errors: a misspelled filter must
/// not silently select everything.
public final class RequestParser {

  /// Enough for the names of 15,000 topics of maximum length.
  public static final int MAX_CHARACTERS = 4 << 20;

  private static final int MAX_TOKENS = 100_000;

  /// Enough for group offsets that fill a request.
  private static final int MAX_BROKER_TOKENS = 600_000;

  private static final int MAX_QUOTED_CHARACTERS = 200;

  private RequestParser() {}

  /// @param text a JSON object, or a URL query in which a repeated name forms a list
  /// @throws InvalidRequestException naming the parameter that is missing, unknown or invalid
  public static <Q> Q parse(Class<Q> type, String text) {
    return parse(type, text, MAX_TOKENS);
  }

  /// The same with a higher limit, for callers with CLUSTER_ACTION.
  public static <Q> Q parseFromBroker(Class<Q> type, String text) {
    return parse(type, text, MAX_BROKER_TOKENS);
  }

  /// @throws InvalidRequestException if the request is too long
  public static void requireLength(long characters, int limit) {
    if (characters > limit) {
      throw new InvalidRequestException("The request exceeds " + limit + " characters.");
    }
  }

  private static <Q> Q parse(Class<Q> type, String text, int maxTokens) {
    requireLength(text.length(), MAX_CHARACTERS);
    try {
      ObjectNode fields =
          text.stripLeading().startsWith("{")
              ? (ObjectNode)
                  ApiJson.MAPPER.reader().with(JsonLimits.factory(maxTokens)).readTree(text)
              : query(text);
      complete(type, fields);
      return ApiJson.MAPPER
          .reader()
          .with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .treeToValue(fields, type);
    } catch (StreamConstraintsException _) {
      throw tooComplex(maxTokens);
    } catch (JsonProcessingException e) {
      throw invalid(e);
    }
  }

  /// Lists default to empty.
  static boolean isRequired(RecordComponent parameter) {
    return !ApiJson.isNullable(parameter) && parameter.getType() != List.class;
  }

  /// Shortens a client's text for an error message.
  public static String quote(String text) {
    return "'"
        + (text.length() > MAX_QUOTED_CHARACTERS
            ? text.substring(0, MAX_QUOTED_CHARACTERS) + "..."
            : text)
        + "'";
  }

  private static void complete(Class<?> type, ObjectNode fields) {
    List<String> known = Stream.of(type.getRecordComponents()).map(ApiJson::fieldName).toList();
    fields
        .fieldNames()
        .forEachRemaining(name -> {
          if (!known.contains(name)) {
            throw new InvalidRequestException(
                "Unknown parameter " + quote(name) + ". Valid parameters: " + known);
          }
        });
    for (RecordComponent parameter : type.getRecordComponents()) {
      String name = ApiJson.fieldName(parameter);
      if (!fields.hasNonNull(name) && isRequired(parameter)) {
        throw new InvalidRequestException("Missing parameter " + quote(name) + ".");
      }
      if (!fields.hasNonNull(name) && parameter.getType() == List.class) {
        fields.putArray(name);
      }
    }
  }

  private static InvalidRequestException tooComplex(int maxTokens) {
    return new InvalidRequestException(
        "The request exceeds " + maxTokens + " tokens, or is nested too deeply.");
  }

  private static ObjectNode query(String text) {
    if (text.chars().filter(it -> it == '&').count() >= MAX_TOKENS) {
      throw tooComplex(MAX_TOKENS);
    }
    ObjectNode fields = ApiJson.MAPPER.createObjectNode();
    for (String pair : text.split("&", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      String[] parts = pair.split("=", 2);
      String name = decode(parts[0]);
      String value = parts.length == 1 ? "" : decode(parts[1]);
      switch (fields.get(name)) {
        case null -> fields.put(name, value);
        case ArrayNode list -> list.add(value);
        case JsonNode first -> fields.putArray(name).add(first).add(value);
      }
    }
    return fields;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("Invalid percent-encoding in the query.", e);
    }
  }

  /// Jackson's own messages quote the input, which may contain secrets.
  private static InvalidRequestException invalid(JsonProcessingException failure) {
    if (failure.getCause() instanceof InvalidRequestException rejected) {
      return rejected;
    }
    if (failure instanceof JsonMappingException mapping && !mapping.getPath().isEmpty()) {
      return new InvalidRequestException(
          "Invalid value for parameter '" + mapping.getPath().getFirst().getFieldName() + "'.");
    }
    return new InvalidRequestException("The request is not a valid JSON object.");
  }
}
