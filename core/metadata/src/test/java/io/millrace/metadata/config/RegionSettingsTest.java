package io.millrace.metadata.config;

import static io.millrace.metadata.image.TestImages.setting;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.image.TestImages;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.writer.ImageWriterOptions;
import org.apache.kafka.image.writer.RecordListWriter;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegionSettingsTest {

  @ParameterizedTest
  @CsvSource({"eu, eu", "eu/zone-a, eu", "/eu/zone-a, eu", "eu/a/1, eu", "'',", "/,", ","})
  void theRegionIsTheFirstPartOfTheRack(@Nullable String rack, @Nullable String region) {
    assertThat(Rack.regionOf(rack)).isEqualTo(region);
  }

  @Test
  void settingsSurviveASnapshotAndOverrideTheDefaults() {
    MetadataImage image =
        load(
            List.of(
                TestImages.latestVersion(),
                setting(Type.TOPIC, "t", "min.insync.racks", "3"),
                setting(Type.TOPIC, "t", "preferred.leader.region", ""),
                setting(Type.BROKER, "", "min.insync.racks", "2")));
    RecordListWriter snapshot = new RecordListWriter();
    image.write(snapshot, new ImageWriterOptions.Builder(image).build());

    var configs =
        load(snapshot.records().stream().map(ApiMessageAndVersion::message).toList()).configs();

    var node = Map.of("min.insync.racks", "1", "preferred.leader.region", "eu");
    assertThat(RegionSettings.ofTopic(configs, "t", node)).isEqualTo(new RegionSettings(3, null));
    assertThat(RegionSettings.ofTopic(configs, "other", node))
        .isEqualTo(new RegionSettings(2, "eu"));
  }

  private static MetadataImage load(List<ApiMessage> records) {
    MetadataDelta delta =
        new MetadataDelta.Builder()
            .setSupportedConfigChecker(RegionSettings.supportedConfigs())
            .build();
    records.forEach(delta::replay);
    delta.finishSnapshot();
    return delta.apply(MetadataProvenance.EMPTY);
  }
}
