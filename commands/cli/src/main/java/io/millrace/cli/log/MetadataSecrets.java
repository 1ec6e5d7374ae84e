package io.millrace.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.text.Redaction;
import io.millrace.admin.text.Secrets;
import io.millrace.config.SettingCatalog;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.MetadataJsonConverters;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The secrets in the metadata log: SCRAM credentials, and the secret settings of brokers. The
/// record of a delegation token has no HMAC.
final class MetadataSecrets {
  private static final byte FRAME_VERSION = 1;

  private MetadataSecrets() {}

  /// Recognizes those records by their content, since a segment may be copied to any folder.
  static boolean mayBeIn(Record record) {
    if (record.hasKey() || record.valueSize() < 2) {
      return false;
    }
    ByteBuffer value = record.value().slice();
    if (value.get(0) != FRAME_VERSION
        || (value.get(1) != MetadataRecordType.CONFIG_RECORD.id()
            && value.get(1) != MetadataRecordType.USER_SCRAM_CREDENTIAL_RECORD.id())) {
      return false;
    }
    try {
      MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(value), value.remaining());
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  static JsonNode jsonWithout(ApiMessageAndVersion message) {
    var json = (ObjectNode) MetadataJsonConverters.writeJson(message.message(), message.version());
    if (message.message() instanceof UserScramCredentialRecord) {
      List.of("salt", "storedKey", "serverKey").forEach(field -> json.put(field, Redaction.HIDDEN));
    } else if (message.message() instanceof ConfigRecord setting
        && setting.resourceType() == ConfigResource.Type.BROKER.id()
        && setting.value() != null) {
      json.put(
          "value",
          isPublic(setting.name()) ? Redaction.withoutSecrets(setting.value()) : Redaction.HIDDEN);
    }
    return json;
  }

  /// As in DescribeConfigs, a setting of an unknown type may be a plug-in's secret.
  private static boolean isPublic(String key) {
    return !Secrets.has(key) && (Secrets.knowsType(key) || SettingCatalog.KEYS.containsKey(key));
  }
}
