package io.millrace.spi.management;

import com.fasterxml.jackson.databind.JsonNode;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.network.RequestConvertToJson;

/// Turns the errors in a Kafka response into exceptions.
public final class KafkaResponses {
  private KafkaResponses() {}

  /// Each API nests its errors differently, but all use the same two field names.
  public static ApiMessage requireSuccess(ApiMessage response) {
    ApiKeys api = ApiKeys.forId(response.apiKey());
    short version = api.latestVersion(false);
    throwFirstError(
        RequestConvertToJson.response(
            AbstractResponse.parseResponse(
                api, MessageUtil.toByteBufferAccessor(response, version), version),
            version));
    return response;
  }

  private static void throwFirstError(JsonNode fields) {
    Errors error = Errors.forCode(fields.path("errorCode").shortValue());
    if (error != Errors.NONE && error != Errors.ELECTION_NOT_NEEDED) {
      String message = fields.path("errorMessage").asText("");
      throw error.exception(message.isEmpty() ? error.message() : message);
    }
    fields.forEach(KafkaResponses::throwFirstError);
  }
}
