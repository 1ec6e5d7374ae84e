package io.millrace.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.mask.Masks;
import io.millrace.admin.records.read.StoredBytes;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Values;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.records.change.EditFilter;
import io.millrace.console.records.change.RecordEdit;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordEditTest {

  private static final byte[] BINARY = {0, -1, 1};
  private static final StoredRecord ORIGINAL =
      new StoredRecord(
          0,
          0,
          0,
          false,
          false,
          StoredBytes.of(BINARY),
          StoredBytes.of("{ \"pin\": 1234 }"),
          List.of(
              new StoredRecord.Header("id", StoredBytes.of(BINARY)),
              new StoredRecord.Header("trace", StoredBytes.of(" a\r\nb: c ")),
              new StoredRecord.Header("Token", StoredBytes.of("secret")),
              new StoredRecord.Header("id", StoredBytes.NULL)),
          true);

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  private static ProducerRecord<byte[], byte[]> edit(String request) throws Exception {
    var masks = Masks.of("t:value.pin=hide,t:header.token=hide").in("t");
    return new RecordEdit(ORIGINAL, new TopicView("t", new Values(Decoder.NONE), masks, null))
        .apply(json(request), "t", null);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'headers':[{'keep':0},{'keep':1},{'keep':2},{'keep':3},{'name':'n','value_base64':'AP8B'}]}",
        "{'key':'00 ff 01','headers':[{'name':'id','value':'00 ff 01'},{'keep':1},{'name':'Token','value':'••••'},{'name':'id'},{'name':'n','value_base64':'AP8B'}]}"
      })
  void untouchedPartsKeepTheirBytes(String request) throws Exception {
    var record = edit(request);

    assertThat(record.key()).isEqualTo(BINARY);
    assertThat(record.value()).isEqualTo(ORIGINAL.value().bytes());
    assertThat(record.headers())
        .containsExactly(
            new RecordHeader("id", BINARY),
            new RecordHeader("trace", " a\r\nb: c ".getBytes(UTF_8)),
            new RecordHeader("Token", "secret".getBytes(UTF_8)),
            new RecordHeader("id", null),
            new RecordHeader("n", BINARY));
  }

  @Test
  void aMaskedHeaderCannotBeRenamed() throws Exception {
    assertThat(edit("{'headers':[{'keep':2,'name':'visible'}]}").headers().toArray()[0].key())
        .isEqualTo("Token");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'headers':[{'keep':4}]}",
        "{'headers':[{'keep':0},{'keep':0}]}",
        "{'key_base64':'!'}",
        "{'value':{}}",
        "{'value':'pin •••• edited'}",
        "{'headers':[{'name':'__value_schema_id','value_base64':'AAAAAAE='}]}"
      })
  void rejectsInvalidEdits(String request) {
    assertThatThrownBy(() -> edit(request)).isInstanceOf(CallFailure.class);
  }

  @Test
  void theDisplayedCommandMakesTheSameEdit() throws Exception {
    assertThat(EditFilter.of(json("{'key':'k','headers':[{'keep':2},{'name':'a','value':'b'}]}")))
        .isEqualTo(
            "del(.partition, .timestamp) | del(.key, .key_base64) | .key = \"k\""
                + " | .headers = [.headers[2], {\"name\":\"a\",\"value\":\"b\"}]");
  }
}
