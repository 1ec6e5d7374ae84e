package io.millrace.network.quota;

import io.millrace.metadata.image.TestImages;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord.EntityData;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Tells [ClientQuotas] of quotas as the cluster's metadata does.
public final class QuotaImages {

  private final ClientQuotas quotas;
  private MetadataImage image = MetadataImage.EMPTY;

  public QuotaImages(ClientQuotas quotas) {
    this.quotas = quotas;
  }

  /// @param user null for none, empty for the default
  /// @param clientId the same
  /// @param value null to remove the quota
  public void set(
      @Nullable String user, @Nullable String clientId, String key, @Nullable Double value) {
    Map<String, String> entity = new LinkedHashMap<>();
    if (user != null) {
      entity.put("user", user);
    }
    if (clientId != null) {
      entity.put("client-id", clientId);
    }
    ClientQuotaRecord record =
        new ClientQuotaRecord()
            .setKey(key)
            .setValue(value == null ? 0 : value)
            .setRemove(value == null);
    entity.forEach((type, name) ->
        record
            .entity()
            .add(new EntityData().setEntityType(type).setEntityName(name.isEmpty() ? null : name)));
    image = TestImages.publish(image, quotas, record);
  }
}
