package io.millrace.cli.records.text;

import io.millrace.cli.records.text.Template.Part;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Writes records as `--format` says, and nothing between them.
public final class TemplatePrinter implements RecordPrinter {
  private final Template template;
  private final RecordOutput out;

  public TemplatePrinter(Template template, RecordOutput out) {
    this.template = template;
    this.out = out;
  }

  @Override
  public void print(ConsumerRecord<byte[], byte[]> record) throws IOException {
    for (Part part : template.parts()) {
      switch (part) {
        case Part.Literal(String text) -> out.own(text);
        case Part.Value value -> print(value, record);
      }
    }
  }

  private void print(Part.Value part, ConsumerRecord<byte[], byte[]> record) throws IOException {
    switch (part.field()) {
      case TOPIC -> out.own(record.topic());
      case PARTITION -> out.own(Integer.toString(record.partition()));
      case OFFSET -> out.own(Long.toString(record.offset()));
      case KEY -> print(record.key(), part.form());
      case VALUE -> print(record.value(), part.form());
      case TIMESTAMP ->
          out.own(
              part.form() == Template.Form.ISO
                  ? Instant.ofEpochMilli(record.timestamp()).toString()
                  : Long.toString(record.timestamp()));
      case KEY_BYTES -> out.own(length(record.key()));
      case VALUE_BYTES -> out.own(length(record.value()));
      case HEADERS -> {
        String between = "";
        for (Header header : record.headers()) {
          out.own(between);
          out.users(header.key().getBytes(StandardCharsets.UTF_8));
          out.own("=");
          out.users(header.value());
          between = ",";
        }
      }
    }
  }

  private void print(byte @Nullable [] bytes, Template.Form form) throws IOException {
    if (bytes == null || form == Template.Form.PLAIN) {
      out.users(bytes);
    } else if (form == Template.Form.HEX) {
      out.own(HexFormat.of().formatHex(bytes));
    } else {
      out.own(Base64.getEncoder().encodeToString(bytes));
    }
  }

  /// The length; -1 for null, as kcat has it.
  private static String length(byte @Nullable [] bytes) {
    return Integer.toString(bytes == null ? -1 : bytes.length);
  }
}
